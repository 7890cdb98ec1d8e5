namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Thrown when a listen address is in use or does not belong to this machine. It must be an <see cref="IOException"/>:
/// when Kestrel binds to localhost, it swallows exceptions of any other type.
/// </summary>
internal sealed class AddressUnavailableException(string message, Exception innerException) : IOException(message, innerException);
