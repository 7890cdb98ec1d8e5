namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Thrown when a listen address is in use or does not belong to this machine. Derives from <see cref="IOException"/>
/// because Kestrel ignores other exceptions when it listens on localhost.
/// </summary>
internal sealed class AddressUnavailableException(string message, Exception innerException) : IOException(message, innerException);
