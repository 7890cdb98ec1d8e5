using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Platform.Certificates;

/// <summary>Reads the URIs from a certificate's subject alternative names. .NET has no API for this.</summary>
public static class SubjectAlternativeNames
{
    private const string ExtensionOid = "2.5.29.17";

    // RFC 5280 section 4.2.1.6: uniformResourceIdentifier [6] IA5String.
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>The URIs, in order; empty when the certificate has none or its extension cannot be read.</summary>
    public static IReadOnlyList<string> GetUris(X509Certificate2 certificate)
    {
        var uris = new List<string>();
        try
        {
            foreach (var extension in certificate.Extensions.Where(extension => extension.Oid?.Value == ExtensionOid))
            {
                AddUris(extension, uris);
            }
        }
        catch (Exception exception) when (exception is AsnContentException or CryptographicException)
        {
            return [];
        }

        return uris;
    }

    private static void AddUris(X509Extension extension, List<string> uris)
    {
        var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag().HasSameClassAndValue(UriTag))
            {
                uris.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag));
            }
            else
            {
                // Skip a name of another kind, such as a DNS name.
                names.ReadEncodedValue();
            }
        }
    }
}
