Lead the README and the tutorial along the path of a node

The job queue moves to the guide for own systems, and the service template to
the guide for services. checkers/ and scenarios/ get a README each.
