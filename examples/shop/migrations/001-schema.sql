CREATE TABLE products (
    id serial PRIMARY KEY,
    name text NOT NULL UNIQUE
);

CREATE TABLE orders (
    id serial PRIMARY KEY,
    product_id integer NOT NULL REFERENCES products,
    created_at timestamptz NOT NULL DEFAULT now()
);

INSERT INTO products (name) VALUES ('Honey');
