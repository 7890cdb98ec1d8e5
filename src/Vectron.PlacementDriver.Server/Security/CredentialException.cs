using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// A certificate or token file cannot be used. The message names the file and the reason, but never quotes the content.
/// </summary>
internal sealed class CredentialException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Checks the paths that some settings give, and then reads their files.</summary>
    /// <exception cref="CredentialException">A file cannot be used.</exception>
    public static T Guard<T>(Func<T> read, params (Setting Setting, string Path)[] files)
    {
        try
        {
            Array.ForEach(files, file => InputFile.ThrowIfMistaken($"-{file.Setting.Flag}", file.Path));
            return read();
        }
        catch (Exception exception) when (PemFile.IsFileFault(exception))
        {
            throw new CredentialException(exception.Message, exception);
        }
    }
}
