"""Lists the shop's products and takes orders."""

import re
import signal
import sys
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

from database import transaction


def product_page():
    with transaction() as cursor:
        cursor.execute("""
            SELECT products.id, name, count(orders.id) FROM products LEFT JOIN orders ON products.id = product_id
            GROUP BY products.id ORDER BY name""")
        forms = [
            f'<form method="post" action="/order/{number}">'
            f"{escape(name)}: {count} ordered <button>Order</button></form>"
            for number, name, count in cursor
        ]
    return "\n".join(["<!doctype html><title>Shop</title><h1>Shop</h1>", *forms, ""])


def add_order(product_id):
    """Returns whether the product exists."""
    with transaction() as cursor:
        cursor.execute("INSERT INTO orders (product_id) SELECT id FROM products WHERE id = %s", [product_id])
        return cursor.rowcount == 1


class Handler(BaseHTTPRequestHandler):
    timeout = 5

    def handle_one_request(self):
        try:
            super().handle_one_request()
        except psycopg2.Error:
            self.send_error(500)
            raise

    def do_GET(self):
        if self.path == "/":
            self.respond(200, product_page())
        elif self.path == "/health":
            # The check does not use the database, so that the tasks keep running while the database restarts.
            self.respond(200, "ok\n")
        else:
            self.send_error(404)

    def do_POST(self):
        match = re.fullmatch(r"/order/([0-9]{1,9})", self.path)
        if match and add_order(int(match[1])):
            self.respond(303, "", location="/")
        else:
            self.send_error(404)

    def respond(self, status, text, location=None):
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        if location:
            self.send_header("Location", location)
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, code="-", size="-"):
        if getattr(self, "path", "") != "/health":
            super().log_request(code, size)


class Server(ThreadingHTTPServer):
    # Finish the open requests before exiting.
    daemon_threads = False


signal.signal(signal.SIGTERM, lambda number, frame: sys.exit())
with Server(("", 8000), Handler) as server:
    server.serve_forever()
