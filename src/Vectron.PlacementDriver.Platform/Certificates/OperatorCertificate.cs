using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Platform.Certificates;

/// <summary>
/// Recognizes an operator's certificate, so that a command can decide whether to send a token from the environment. A
/// node that gets both a token and a certificate grants only the token's rights. So if a user passes an operator's
/// certificate as an option, the command leaves the token out, or the user would lose the operator's rights. With any
/// other certificate, the command needs the token's rights and sends the token.
/// </summary>
public static class OperatorCertificate
{
    /// <summary>
    /// Whether a PEM file's own certificate has a role of vectron-pd. Only a node checks its validity.
    /// </summary>
    public static bool IsInFile(string? file)
    {
        if (string.IsNullOrEmpty(file))
        {
            return false;
        }

        try
        {
            using var certificate = PemFile.ReadChain(file)[0];

            // The URI has the form vectron://CLUSTER/ROLE/NAME.
            return SubjectAlternativeNames.GetUris(certificate)
                .Any(uri => uri.Split('/')
                    is ["vectron:", "", _, "viewer" or "scrubber" or "backup" or "tenant-admin" or "operator", _]);
        }
        catch (Exception failure) when (PemFile.IsFileFault(failure))
        {
            // The code that loads the file for a connection reports what is wrong with it.
            return false;
        }
    }
}
