import logging

from kit import serve

logging.basicConfig(filename='/dev/stderr')
logging.warning('started')
serve()
