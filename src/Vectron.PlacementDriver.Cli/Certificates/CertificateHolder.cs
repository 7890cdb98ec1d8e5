using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>The node or client that a certificate is for.</summary>
/// <param name="ClusterId">The cluster's number.</param>
/// <param name="Role">The role, as the identity spells it.</param>
/// <param name="Name">The name within the role.</param>
/// <param name="Hosts">The host names and IP addresses that clients dial. Only nodes need any.</param>
internal sealed record CertificateHolder(ulong ClusterId, string Role, string Name, ImmutableArray<string> Hosts)
{
    /// <summary>The role of workers and rerankers.</summary>
    public const string WorkerRole = "worker";

    private const string NodeRole = "peer";
    private const string NamePunctuation = "-._:[]@";

    // With the role and a temporary suffix, a name must fit the 255 bytes of a file name.
    private const int MaxNameLength = 200;

    /// <summary>The roles of all callers but nodes.</summary>
    public static ImmutableArray<string> ClientRoles { get; } =
        [WorkerRole, "gateway", "viewer", "scrubber", "backup", "tenant-admin", "operator"];

    /// <summary>The URI by which a node recognizes the holder.</summary>
    public string Identity => $"vectron://{ClusterId}/{Role}/{Name}";

    /// <summary>Whether the holder is a node of the driver.</summary>
    public bool IsNode => Role == NodeRole;

    /// <summary>The name of the holder's file. It has no colon, which scp and Docker take for a separator.</summary>
    public string FileName
    {
        get
        {
            var kind = IsNode ? "node" : Role;
            var name = string.Concat(Name.Replace(':', '_').Where(character => character is not ('[' or ']')));
            return $"{kind}-{name}.pem";
        }
    }

    /// <summary>Describes a node.</summary>
    /// <exception cref="UsageException">The id is 0, or a host is neither a host name nor an IP address.</exception>
    public static CertificateHolder ForNode(ulong clusterId, ulong nodeId, IEnumerable<string> hosts)
    {
        if (nodeId == 0)
        {
            throw new UsageException("id is 0, must be at least 1");
        }

        var distinctHosts = hosts.Select(NormalizeHost).Distinct(StringComparer.OrdinalIgnoreCase);
        return new CertificateHolder(clusterId, NodeRole, $"{nodeId}", [.. distinctHosts]);
    }

    /// <summary>Describes a holder with one of the <see cref="ClientRoles"/>.</summary>
    /// <exception cref="UsageException">A node would refuse the name.</exception>
    public static CertificateHolder ForClient(ulong clusterId, string role, string name)
    {
        var hasValidLength = name.Length is > 0 and <= MaxNameLength;
        if (!hasValidLength || !name.All(IsNameCharacter))
        {
            throw new UsageException(
                $"the name '{name}' must have 1 to {MaxNameLength} ASCII letters, digits or any of {NamePunctuation}");
        }

        if (name is "." or "..")
        {
            throw new UsageException($"the name '{name}' cannot be part of a URI");
        }

        if (role == WorkerRole && AddressParser.Split(name) is not { Host.Length: > 0, Port: > 0 })
        {
            throw new UsageException(
                $"'{name}' must be host:port, exactly as in the worker's -raft-addr, for example w1.example.com:9191");
        }

        if (role == WorkerRole)
        {
            RejectMistypedIpAddress(name[..name.LastIndexOf(':')]);
        }

        return new CertificateHolder(clusterId, role, name, Hosts: []);
    }

    /// <summary>Reads the holder from a certificate. Returns null unless it has exactly one identity.</summary>
    public static CertificateHolder? Read(X509Certificate2 certificate)
    {
        var identities = SubjectAlternativeNames.GetUris(certificate)
            .Where(uri => uri.StartsWith("vectron://", StringComparison.Ordinal))
            .ToArray();
        if (identities is not [var identity] || identity.Split('/') is not [_, _, var cluster, var role, var name])
        {
            return null;
        }

        if (!ulong.TryParse(cluster, NumberStyles.None, CultureInfo.InvariantCulture, out var clusterId))
        {
            return null;
        }

        var hosts = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(ip => $"{ip}")))
            .Distinct(StringComparer.OrdinalIgnoreCase);
        return new CertificateHolder(clusterId, role, name, [.. hosts]);
    }

    /// <summary>Returns the IP address that a host stands for; null for a host name.</summary>
    public static IPAddress? ParseIpAddress(string host)
    {
        if (!IPAddress.TryParse(host, out var address))
        {
            return null;
        }

        // The parser also accepts a port after an IPv6 address, and short forms of IPv4 such as "2".
        var isWholeAddress = address.AddressFamily == AddressFamily.InterNetworkV6
            ? !host.Contains("]:", StringComparison.Ordinal) && !host.Contains('%', StringComparison.Ordinal)
            : $"{address}" == host;
        return isWholeAddress ? address : null;
    }

    /// <summary>Removes the dot that ends an absolute DNS name. With it, a certificate matches no host.</summary>
    public static string RemoveFinalDot(string host) => host is [.., not '.', '.'] ? host[..^1] : host;

    private static string NormalizeHost(string typedHost)
    {
        var host = RemoveFinalDot(typedHost);
        if (ParseIpAddress(host) is { } address)
        {
            return $"{address}";
        }

        RejectMistypedIpAddress(host);
        var withoutWildcard = host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host;
        var isHostName = withoutWildcard.All(char.IsAscii) && Uri.CheckHostName(withoutWildcard) == UriHostNameType.Dns;
        if (!isHostName)
        {
            throw new UsageException(
                $"'{host}' must be one host name in ASCII or an IP address, without a port. Separate hosts by spaces");
        }

        return host;
    }

    private static void RejectMistypedIpAddress(string host)
    {
        var looksLikeAddress = host.Contains('.', StringComparison.Ordinal)
            && host.All(character => char.IsAsciiDigit(character) || character == '.');
        if (looksLikeAddress && ParseIpAddress(host) is null)
        {
            throw new UsageException($"'{host}' is not an IP address, which has four numbers from 0 to 255");
        }
    }

    private static bool IsNameCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || NamePunctuation.Contains(character, StringComparison.Ordinal);
}
