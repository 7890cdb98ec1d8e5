using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>Finds the clients whose certificates expire soon, or were refused because they have expired.</summary>
internal static class ClientCertificateChecker
{
    /// <summary>A node lists at most this many refused certificates, and as many expiring ones.</summary>
    public const int MaxListedPerState = 50;

    private const int MaxNamed = 10;

    // After a proxy's reload, its old process ends within this time.
    private const long ReloadTimeMs = 30_000;

    private const string Advice =
        "renew each certificate, for example with 'vectron-pd certs renew', copy it to its client, "
        + "and reload that client's proxy";

    /// <summary>Reports one error for all refused clients, and one warning for those that soon will be.</summary>
    public static IEnumerable<HealthFinding> Check(GetClusterStatusResponse status)
    {
        if (FindClients(status, ClientCertificateState.Refused) is { Length: > 0 } refused)
        {
            var finding = Findings.Error(
                $"clients were refused because their certificates have expired: {Describe(refused)}", Advice);
            finding.Count = refused.Length;
            yield return finding;
        }

        if (FindClients(status, ClientCertificateState.Expiring) is { Length: > 0 } expiring)
        {
            var finding = Findings.Warning(
                $"clients will be refused once their certificates expire: {Describe(expiring)}", Advice);
            finding.Count = expiring.Length;
            yield return finding;
        }
    }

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

    private static string Describe(ClientCertificateUse[] clients)
    {
        var names = string.Join(", ", clients.Take(MaxNamed).Select(DescribeClient));
        return clients.Length > MaxNamed ? $"{names}, and at least {clients.Length - MaxNamed} more" : names;
    }

    private static string DescribeClient(ClientCertificateUse client)
    {
        var expiry = DateTimeOffset.FromUnixTimeMilliseconds(client.EndUnixMs);
        return string.Create(CultureInfo.InvariantCulture, $"{client.Identity} at {expiry:u}");
    }
}
