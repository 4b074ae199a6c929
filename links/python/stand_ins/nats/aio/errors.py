"""The deprecated exceptions of nats-py."""

from .. import errors
from .._refusing import refusing_getattr


class NatsError(errors.Error): ...


class ErrConnectionClosed(errors.ConnectionClosedError): ...


class ErrDrainTimeout(errors.DrainTimeoutError): ...


class ErrInvalidUserCredentials(errors.InvalidUserCredentialsError): ...


class ErrInvalidCallbackType(errors.InvalidCallbackTypeError): ...


class ErrConnectionReconnecting(errors.ConnectionReconnectingError): ...


class ErrConnectionDraining(errors.ConnectionDrainingError): ...


class ErrMaxPayload(errors.MaxPayloadError): ...


class ErrStaleConnection(errors.StaleConnectionError): ...


class ErrJsonParse(errors.JsonParseError): ...


class ErrSecureConnRequired(errors.SecureConnRequiredError): ...


class ErrSecureConnWanted(errors.SecureConnWantedError): ...


class ErrSecureConnFailed(errors.SecureConnFailedError): ...


class ErrBadSubscription(errors.BadSubscriptionError): ...


class ErrBadSubject(errors.BadSubjectError): ...


class ErrSlowConsumer(errors.SlowConsumerError): ...


class ErrTimeout(errors.TimeoutError): ...


class ErrBadTimeout(errors.BadTimeoutError): ...


class ErrAuthorization(errors.AuthorizationError): ...


class ErrNoServers(errors.NoServersError): ...


__getattr__ = refusing_getattr(__name__)
