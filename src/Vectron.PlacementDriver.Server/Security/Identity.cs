using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The role and name of a caller in this cluster.</summary>
/// <param name="Role">A single role: worker, gateway, operator or peer.</param>
/// <param name="Name">
/// For a worker, its Raft address. For a reranker, which also has the worker role, its gRPC address. For a peer, its
/// node id. Gateways and operators can have any name; it identifies them in the audit log.
/// </param>
internal sealed record Identity(Role Role, string Name)
{
    /// <summary>Describes the format of the identity URI in a certificate, for error messages.</summary>
    public const string FormatDescription = "vectron://CLUSTER_ID/ROLE/NAME with a role of worker, gateway, operator or peer";

    /// <summary>The scheme of the identity URI in a certificate.</summary>
    public const string Scheme = "vectron://";

    // The length of the longest host:port.
    private const int MaxNameLength = 260;

    private static readonly Role[] Roles = [Role.Worker, Role.Gateway, Role.Operator, Role.Peer];

    /// <summary>Parses an identity URI in the format <see cref="FormatDescription"/>.</summary>
    /// <param name="uri">A URI from the certificate's subject alternative names.</param>
    /// <param name="clusterId">The cluster id in the URI.</param>
    /// <param name="identity">The identity in the URI.</param>
    public static bool TryParse(string uri, out ulong clusterId, [NotNullWhen(true)] out Identity? identity)
    {
        clusterId = 0;
        identity = null;
        if (!uri.StartsWith(Scheme, StringComparison.Ordinal))
        {
            return false;
        }

        var parts = uri[Scheme.Length..].Split('/');
        if (parts is not [var clusterIdText, var role, var name])
        {
            return false;
        }

        return ulong.TryParse(clusterIdText, NumberStyles.None, CultureInfo.InvariantCulture, out clusterId)
            && TryParseRoleAndName(role, name, out identity);
    }

    /// <summary>Parses a role and a name.</summary>
    public static bool TryParseRoleAndName(string role, string name, [NotNullWhen(true)] out Identity? identity)
    {
        var parsedRole = Roles.FirstOrDefault(known => FormatRoles(known) == role, defaultValue: Role.None);
        if (parsedRole == Role.None || !IsValidName(name))
        {
            identity = null;
            return false;
        }

        identity = new Identity(parsedRole, name);
        return true;
    }

    /// <summary>Formats one or several roles in lower case.</summary>
    public static string FormatRoles(Role roles) => roles.ToString().ToLowerInvariant();

    /// <inheritdoc/>
    public override string ToString() => $"{FormatRoles(Role)}/{Name}";

    private static bool IsValidName(string name)
    {
        var hasValidLength = name.Length is > 0 and <= MaxNameLength;
        return hasValidLength && name.All(IsNameCharacter);
    }

    private static bool IsNameCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_' or ':' or '[' or ']' or '@';
}
