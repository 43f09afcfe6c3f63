CREATE TABLE orders (id text PRIMARY KEY, address text NOT NULL);
