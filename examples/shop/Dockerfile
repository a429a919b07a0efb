FROM python:3.15-alpine
RUN pip install --no-cache-dir "psycopg2-binary==2.9.*"
ENV PYTHONUNBUFFERED=1
WORKDIR /app
COPY *.py ./
COPY migrations migrations
USER nobody
CMD ["python3", "web.py"]
