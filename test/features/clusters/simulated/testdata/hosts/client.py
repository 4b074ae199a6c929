import ssl
from urllib.request import urlopen

# Some SDKs trust only the bundle that they ship.
bundled = ssl.create_default_context(cafile="/usr/sdk/data/ca-certificates.crt")
bundled.verify_flags |= ssl.VERIFY_X509_STRICT
for context in [None, bundled]:
    print(urlopen("https://api.payments.test/", context=context).read())
