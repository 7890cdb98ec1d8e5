using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Finds the clients whose certificates expire soon, or were refused because they have expired.</summary>
public static class ClientCertificateChecker
{
    /// <summary>A node lists at most this many refused certificates, and as many expiring ones.</summary>
    public const int MaxListedPerState = 50;

    private const int MaxNamed = 10;

    // After a proxy's reload, its old process ends within this time.
    private const long ReloadTimeMs = 30_000;

    private static readonly AdviceText Advice =
        "renew each certificate, for example with " + ShellCommand.Template("certs renew")
        + ", copy it to its client, and reload that client's proxy";

    /// <summary>
    /// Reports one error for all refused clients, and one warning for those that soon will be. Clients whose authority
    /// expires first get a finding about that authority instead.
    /// </summary>
    internal static IEnumerable<HealthFinding> Check(GetClusterStatusResponse status) =>
        FindClients(status, ClientCertificateState.Refused)
            .Concat(FindClients(status, ClientCertificateState.Expiring))
            .GroupBy(client => (client.State, client.ExpiringAuthority))
            .Select(clients => CreateFinding([.. clients]));

    /// <summary>Whether a finding is one of this checker's errors.</summary>
    public static bool IsRefusal(HealthFinding finding) =>
        finding.Is(Checks.Certificate) && finding.NodeIds.Count == 0 && Findings.IsError(finding);

    /// <summary>Returns each client's worst unreplaced certificate if it has a state; earliest expiry first.</summary>
    public static ClientCertificateUse[] FindClients(GetClusterStatusResponse status, ClientCertificateState state) =>
    [
        .. status.GetAnsweringMembers()
            .SelectMany(node => node.ClientCertificates)
            .GroupBy(use => use.Identity)
            .Select(uses => FindWorst([.. uses]))
            .Where(use => use.State == state)
            .OrderBy(use => use.EndUnixMs)
            .ThenBy(use => use.Identity, StringComparer.Ordinal),
    ];

    // There is always a result, because nothing replaces the certificate that expires last.
    private static ClientCertificateUse FindWorst(ClientCertificateUse[] usesOfOneClient) => usesOfOneClient
        .Where(use => !usesOfOneClient.Any(other => Replaces(other, use)))
        .OrderByDescending(use => use.State)
        .ThenBy(use => use.EndUnixMs)
        .First();

    // Several hosts may share an identity, so a renewal counts only once the old certificate is out of use.
    private static bool Replaces(ClientCertificateUse renewal, ClientCertificateUse old)
    {
        if (renewal.State == ClientCertificateState.Refused || renewal.EndUnixMs <= old.EndUnixMs)
        {
            return false;
        }

        if (old.Connected && old.State != ClientCertificateState.Refused)
        {
            return false;
        }

        // While a proxy reloads, its old process may make a last call after the new one has connected.
        // A later call comes from another host, which may wait for minutes before it tries again.
        var wasLastUsedInReload = renewal.AgeMs - old.AgeMs <= ReloadTimeMs;
        var hasOutlastedOld = wasLastUsedInReload && renewal.Connected && old.AgeMs > ReloadTimeMs;
        return renewal.AgeMs <= old.AgeMs || hasOutlastedOld;
    }

    // All the clients have the same state, and the same expiring authority or none.
    private static HealthFinding CreateFinding(ClientCertificateUse[] clients)
    {
        var first = clients[0];
        var isRefused = first.State == ClientCertificateState.Refused;
        var finding = first.ExpiringAuthority.Length == 0
            ? Findings.Create(isRefused, DescribeOwnExpiry(clients, isRefused), Advice)
            : Findings.Create(isRefused, DescribeAuthority(clients, isRefused), CertificateExpiry.AuthorityAdvice);
        finding.Count = clients.Length;
        return finding;
    }

    private static string DescribeOwnExpiry(ClientCertificateUse[] clients, bool isRefused)
    {
        var list = ListClients(clients, client => $"{client.Identity} at {FormatExpiry(client)}");
        return isRefused
            ? $"clients were refused because their certificates have expired: {list}"
            : $"clients will be refused once their certificates expire: {list}";
    }

    private static string DescribeAuthority(ClientCertificateUse[] clients, bool isRefused)
    {
        var authority = $"the certificate of the authority '{clients[0].ExpiringAuthority}'";
        var list = ListClients(clients, client => client.Identity);
        return isRefused
            ? $"clients were refused because {authority} expired at {FormatExpiry(clients[0])}: {list}"
            : $"{authority} expires at {FormatExpiry(clients[0])}, and its clients will be refused then: {list}";
    }

    private static string ListClients(ClientCertificateUse[] clients, Func<ClientCertificateUse, string> describe)
    {
        var names = string.Join(", ", clients.Take(MaxNamed).Select(describe));
        return clients.Length > MaxNamed ? $"{names}, and at least {clients.Length - MaxNamed} more" : names;
    }

    private static string FormatExpiry(ClientCertificateUse client) =>
        DateTimeOffset.FromUnixTimeMilliseconds(client.EndUnixMs).ToString("u", CultureInfo.InvariantCulture);
}
