CREATE TABLE accounts (customer text PRIMARY KEY, cents integer NOT NULL);

INSERT INTO accounts VALUES ('ada', 0);
