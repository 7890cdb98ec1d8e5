namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// A certificate or token file cannot be used. The message names the file and the reason, but never quotes the content.
/// </summary>
internal sealed class CredentialException(string message, Exception? cause = null) : Exception(message, cause);
