using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The role and name of a caller in this cluster.</summary>
/// <param name="Role">A single role.</param>
/// <param name="Name">
/// For a worker, its Raft address. For a reranker, which also has the worker role, its gRPC address. For a peer, its
/// node id. The other roles can have any name; it identifies them in the audit log and in a revocation.
/// </param>
internal sealed record Identity(Role Role, string Name)
{
    /// <summary>Describes the format of the identity URI in a certificate, for error messages.</summary>
    public const string FormatDescription = $"vectron://CLUSTER_ID/ROLE/NAME with a role of peer, {ClientRoleNames}";

    /// <summary>Lists the roles of all callers but nodes, for error messages.</summary>
    public const string ClientRoleNames = "worker, gateway, viewer, scrubber, backup, tenant-admin or operator";

    /// <summary>The scheme of the identity URI in a certificate.</summary>
    public const string Scheme = "vectron://";

    // The length of the longest host:port.
    private const int MaxNameLength = 260;

    private static readonly Role[] Roles =
    [
        Role.Worker, Role.Gateway, Role.Viewer, Role.Scrubber, Role.Backup, Role.TenantAdmin, Role.Operator, Role.Peer,
    ];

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
        var parsedRole = Roles.FirstOrDefault(known => FormatRole(known) == role, defaultValue: Role.None);
        if (parsedRole == Role.None || !IsValidName(name))
        {
            identity = null;
            return false;
        }

        identity = new Identity(parsedRole, name);
        return true;
    }

    /// <summary>Lists the roles of a rule, narrowest first, as in "scrubber or operator".</summary>
    public static string FormatRoles(Role roles) =>
        string.Join(" or ", Roles.Where(role => roles.HasFlag(role)).Select(FormatRole));

    /// <inheritdoc/>
    public override string ToString() => $"{FormatRole(Role)}/{Name}";

    /// <summary>Whether a name, given as NAME or ROLE/NAME, means this identity.</summary>
    public bool IsMeantBy(string name) =>
        name.EndsWith(Name, StringComparison.Ordinal) && (name.Length == Name.Length || name == ToString());

    /// <summary>Whether a certificate or a token can have this name.</summary>
    public static bool IsValidName(string name)
    {
        var hasValidLength = name.Length is > 0 and <= MaxNameLength;
        return hasValidLength && name.All(IsNameCharacter);
    }

    private static string FormatRole(Role role) =>
        role == Role.TenantAdmin ? "tenant-admin" : role.ToString().ToLowerInvariant();

    private static bool IsNameCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_' or ':' or '[' or ']' or '@';
}
