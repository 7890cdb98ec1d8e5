using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The role and name of a caller in this cluster.</summary>
/// <param name="Role">Exactly one of worker, gateway, operator and peer.</param>
/// <param name="Name">
/// The raft address of a worker, the gRPC address of a reranker, or the node id of a peer. For other roles, any name
/// for the audit log.
/// </param>
internal sealed record Identity(Role Role, string Name)
{
    /// <summary>The form of the name in a certificate, for messages.</summary>
    public const string Form = "vectron://CLUSTER_ID/ROLE/NAME with a role of worker, gateway, operator or peer";

    /// <summary>The URI scheme of the name in a certificate.</summary>
    public const string Scheme = "vectron://";

    // The length of the longest host:port.
    private const int MaxNameLength = 260;

    private static readonly Role[] Roles = [Role.Worker, Role.Gateway, Role.Operator, Role.Peer];

    /// <summary>Parses <see cref="Form"/>.</summary>
    /// <param name="uri">A URI of the certificate.</param>
    /// <param name="cluster">The cluster's number.</param>
    /// <param name="identity">The identity in the URI.</param>
    public static bool TryParse(string uri, out ulong cluster, [NotNullWhen(true)] out Identity? identity)
    {
        cluster = 0;
        identity = null;
        if (!uri.StartsWith(Scheme, StringComparison.Ordinal))
        {
            return false;
        }

        var parts = uri[Scheme.Length..].Split('/');
        return parts.Length == 3
            && ulong.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out cluster)
            && TryParse(parts[1], parts[2], out identity);
    }

    /// <summary>Parses a role and a name.</summary>
    public static bool TryParse(string role, string name, [NotNullWhen(true)] out Identity? identity)
    {
        var parsedRole = Array.Find(Roles, known => NameOf(known) == role);
        var isValidName = name.Length is > 0 and <= MaxNameLength
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or ':' or '[' or ']' or '@');
        identity = parsedRole != Role.None && isValidName ? new Identity(parsedRole, name) : null;
        return identity is not null;
    }

    /// <summary>Formats one or several roles in lower case.</summary>
    public static string NameOf(Role roles) => roles.ToString().ToLowerInvariant();

    /// <inheritdoc/>
    public override string ToString() => $"{NameOf(Role)}/{Name}";
}
