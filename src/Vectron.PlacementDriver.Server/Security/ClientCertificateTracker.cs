using System.Collections.Immutable;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Remembers which certificates clients use on this node. <see cref="ClientCertificateChecker"/> draws the conclusions
/// from the lists of all nodes, because a client may bring its renewed certificate to another node.
/// </summary>
internal sealed class ClientCertificateTracker(TimeProvider time)
{
    // Enough for the largest cluster while all its certificates are being replaced.
    private const int MaxEntries = 100_000;

    // Proxies close idle connections, and Kubernetes restarts a failing client only every five minutes.
    // The alert VectronClientCertificateExpiring must wait for less than this, or it misses occasional clients.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    private readonly Lock sync = new();
    private readonly Dictionary<SignedCertificate, Entry> entries = [];
    private volatile string[] watchedIdentities = [];

    /// <summary>Counts a certificate as connected until the result is disposed of; null if it is not tracked.</summary>
    public IDisposable? TrackConnection(SignedCertificate certificate)
    {
        lock (sync)
        {
            if (RecordUse(certificate) is not { } entry)
            {
                return null;
            }

            entry.ConnectionCount++;
            entry.WasRefused = false;
            return new TrackedConnection(this, entry);
        }
    }

    /// <summary>Records that a call was refused because its certificate has expired.</summary>
    public void RecordRefusal(SignedCertificate certificate)
    {
        lock (sync)
        {
            RecordUse(certificate)?.WasRefused = true;
        }
    }

    /// <summary>Takes the lists of all nodes, so that this node also lists renewals of their certificates.</summary>
    public void WatchForRenewals(IEnumerable<ClientCertificateUse> uses) =>
        watchedIdentities =
            [.. uses.Where(use => use.State != ClientCertificateState.Valid).Select(use => use.Identity)];

    /// <summary>Lists the certificates that need renewal, and the last valid one of each affected client.</summary>
    public ImmutableArray<ClientCertificateUse> Describe()
    {
        const int MaxListed = ClientCertificateChecker.MaxListedPerState;
        var now = time.GetUtcNow();
        lock (sync)
        {
            RemoveUnusedEntries();
            IEnumerable<Entry> InState(ClientCertificateState state) =>
                entries.Values.Where(entry => entry.GetState(now) == state);

            // The certificates that are still in use come first, so that replaced ones cannot crowd them out.
            var refused = InState(ClientCertificateState.Refused).OrderByDescending(entry => entry.UseTimestamp);
            var expiring = InState(ClientCertificateState.Expiring)
                .OrderByDescending(entry => entry.ConnectionCount > 0 ? long.MaxValue : entry.KeepFromTimestamp)
                .ThenBy(entry => entry.Certificate.NotAfter);
            Entry[] due = [.. refused.Take(MaxListed), .. expiring.Take(MaxListed)];

            HashSet<string> identities = [.. due.Select(entry => entry.Identity), .. watchedIdentities];
            var renewals = InState(ClientCertificateState.Valid)
                .Where(entry => identities.Contains(entry.Identity))
                .OrderByDescending(entry => entry.UseTimestamp)
                .DistinctBy(entry => entry.Identity);
            return [.. due.Concat(renewals).Select(entry => ToMessage(entry, now))];
        }
    }

    private Entry? RecordUse(SignedCertificate certificate)
    {
        if (!entries.TryGetValue(certificate, out var entry))
        {
            // Each node reports its own certificate.
            if (certificate.Holder.Role == Role.Peer || entries.Count >= MaxEntries)
            {
                return null;
            }

            entry = new Entry(certificate);
            entries.Add(certificate, entry);
        }

        entry.UseTimestamp = time.GetTimestamp();
        entry.KeepFromTimestamp = entry.UseTimestamp;
        return entry;
    }

    private void RecordDisconnect(Entry entry)
    {
        lock (sync)
        {
            entry.ConnectionCount--;
            entry.KeepFromTimestamp = time.GetTimestamp();
        }
    }

    private void RemoveUnusedEntries()
    {
        foreach (var (certificate, entry) in entries)
        {
            if (entry.ConnectionCount == 0 && time.GetElapsedTime(entry.KeepFromTimestamp) > Retention)
            {
                entries.Remove(certificate);
            }
        }
    }

    private ClientCertificateUse ToMessage(Entry entry, DateTimeOffset now) => new()
    {
        Identity = entry.Identity,
        EndUnixMs = entry.Certificate.NotAfter.ToUnixTimeMilliseconds(),
        ExpiringAuthority = entry.Certificate.ExpiringAuthority,
        State = entry.GetState(now),
        Connected = entry.ConnectionCount > 0,
        AgeMs = (long)time.GetElapsedTime(entry.UseTimestamp).TotalMilliseconds,
    };

    private sealed class Entry(SignedCertificate certificate)
    {
        public SignedCertificate Certificate { get; } = certificate;

        public string Identity { get; } = certificate.Holder.ToString();

        public int ConnectionCount { get; set; }

        public bool WasRefused { get; set; }

        // The last handshake or refusal.
        public long UseTimestamp { get; set; }

        // The last use, or the end of the last connection.
        public long KeepFromTimestamp { get; set; }

        public ClientCertificateState GetState(DateTimeOffset now)
        {
            if (WasRefused)
            {
                return ClientCertificateState.Refused;
            }

            return Certificate.ExpiresSoon(now) ? ClientCertificateState.Expiring : ClientCertificateState.Valid;
        }
    }

    private sealed class TrackedConnection(ClientCertificateTracker tracker, Entry entry) : IDisposable
    {
        public void Dispose() => tracker.RecordDisconnect(entry);
    }
}
