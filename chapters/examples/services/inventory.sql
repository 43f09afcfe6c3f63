CREATE TABLE shows (name text PRIMARY KEY, remaining integer NOT NULL CHECK (remaining >= 0));
CREATE TABLE sales (id text PRIMARY KEY, show text NOT NULL);

INSERT INTO shows VALUES ('hamlet', 3);
