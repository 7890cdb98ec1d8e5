using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Decides which lines <see cref="RefusalLog"/> may write. Each source of refusals, such as "10.0.0.7" or "node 2", has
/// a quota of different lines per minute. So one client cannot flood the log or hide the refusals of other clients.
/// </summary>
/// <param name="time">Measures the minute.</param>
/// <param name="reportSuppressed">
/// Called after the minute with each source that exceeded its quota, and the number of lines beyond the quota.
/// </param>
internal sealed class RefusalQuotas(TimeProvider time, Action<string, long> reportSuppressed) : IDisposable
{
    private const int MaxLinesPerQuota = 20;
    private const int MaxQuotas = 200;
    private const string OtherAddresses = "other addresses";

    private readonly LogWindow<string, Quota> window = new(time, (source, quota) =>
    {
        if (quota.SuppressedCount > 0)
        {
            reportSuppressed(source, quota.SuppressedCount);
        }
    });

    /// <summary>
    /// Returns false if the source has already logged a line with this key in this minute, or has used up its quota.
    /// </summary>
    public bool TryReserveLine(string source, string lineKey) =>
        window.TryReserveLine(quotas => GetOrAdd(quotas, source).TryReserveLine(lineKey));

    /// <summary>
    /// Like <see cref="TryReserveLine"/>, for a source that is named after a client's address. There can be any number
    /// of such sources, so those beyond <see cref="MaxQuotas"/> share one quota.
    /// </summary>
    public bool TryReserveClientLine(string source, string lineKey) => window.TryReserveLine(quotas =>
    {
        var getsOwnQuota = quotas.ContainsKey(source) || quotas.Count < MaxQuotas;
        return getsOwnQuota
            ? GetOrAdd(quotas, source).TryReserveLine(lineKey)
            : GetOrAdd(quotas, OtherAddresses).TryReserveLine($"{source} {lineKey}");
    });

    /// <inheritdoc/>
    public void Dispose() => window.Dispose();

    private static Quota GetOrAdd(Dictionary<string, Quota> quotas, string source)
    {
        if (!quotas.TryGetValue(source, out var quota))
        {
            quota = new Quota();
            quotas[source] = quota;
        }

        return quota;
    }

    private sealed class Quota
    {
        private readonly HashSet<string> loggedKeys = new(StringComparer.Ordinal);

        public long SuppressedCount { get; private set; }

        public bool TryReserveLine(string lineKey)
        {
            if (loggedKeys.Contains(lineKey))
            {
                return false;
            }

            if (loggedKeys.Count < MaxLinesPerQuota)
            {
                loggedKeys.Add(lineKey);
                return true;
            }

            SuppressedCount++;
            return false;
        }
    }
}
