using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// Recognizes an operator's certificate. Nodes prefer a token to a certificate, so a command that is given such a
/// certificate as an option must not send a token from the environment. Other certificates need that token's rights.
/// </summary>
internal static class OperatorCertificate
{
    /// <summary>Whether a PEM file's first certificate names an operator. Only a node checks its validity.</summary>
    public static bool IsIn(string? file)
    {
        if (string.IsNullOrEmpty(file))
        {
            return false;
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(PemFile.Read(file));
            return SubjectAlternativeNames.GetUris(certificate)
                .Any(uri => uri.Split('/') is ["vectron:", "", _, "operator", _]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // The code that loads the file for a connection reports what is wrong with it.
            return false;
        }
    }
}
