using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>
/// Resolves host names, also if the name server is slow, silent or limits its rate. This class is thread-safe.
/// </summary>
/// <remarks>
/// All callers share one lookup for each name. It outlives a caller that gives up, so a late answer serves the next
/// attempt. Its outcome is reused for <see cref="MinInterval"/>.
/// </remarks>
/// <param name="maxAge">
/// How long a name's last known addresses may stand in for a lookup that is slow or fails. Containers reuse addresses,
/// so pass zero unless the server proves its identity.
/// </param>
/// <param name="lookUp">Asks the system.</param>
/// <param name="time">The clock.</param>
public sealed class NameResolver(TimeSpan maxAge, Func<string, Task<IPAddress[]>> lookUp, TimeProvider time)
{
    /// <summary>The shortest time from the end of a name's lookup to the start of its next one.</summary>
    internal static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a lookup may take before the last known addresses are used.</summary>
    internal static readonly TimeSpan SlowLookup = TimeSpan.FromMilliseconds(250);

    /// <summary>How long an answer waits if its callers have given up. They may try other servers first.</summary>
    internal static readonly TimeSpan LateAnswerLife = TimeSpan.FromSeconds(10);

    // Guards the dictionary and its entries. It has one small entry for each name that was ever dialled.
    private readonly Lock sync = new();
    private readonly Dictionary<string, Entry> entries = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Creates a resolver that asks the system.</summary>
    public NameResolver(TimeSpan maxAge)
        : this(maxAge, LookUpAsync, TimeProvider.System)
    {
    }

    /// <summary>The resolver that never falls back on last known addresses.</summary>
    public static NameResolver WithoutFallback { get; } = new(maxAge: TimeSpan.Zero);

    /// <summary>Asks the system now, and shares the lookup with no other caller.</summary>
    /// <exception cref="SocketException">The name does not exist, or the name servers have failed.</exception>
    public static async Task<IPAddress[]> LookUpAsync(string host)
    {
        if (IPAddress.TryParse(host, out _))
        {
            return await Dns.GetHostAddressesAsync(host).ConfigureAwait(false);
        }

        try
        {
            // On Linux, .NET's asynchronous lookup blocks a thread of the pool, which a small machine needs for Raft.
            IPAddress[] addresses = [];
            await DedicatedThread.Run(() => addresses = Dns.GetHostAddresses(host)).ConfigureAwait(false);
            return addresses;
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.TryAgain)
        {
            // The system reports silence and the answer SERVFAIL alike, so the message must be true of both.
            throw new SocketException(
                (int)SocketError.TryAgain,
                $"the lookup of {host} failed: the name servers are down, or report an error, "
                + "as Docker's may for a stopped container");
        }
    }

    /// <summary>Whether a host has addresses to dial even if its lookup fails.</summary>
    internal bool HasAddresses(string host)
    {
        lock (sync)
        {
            return IPAddress.TryParse(host, out _)
                || (entries.TryGetValue(host, out var entry) && GetLastKnown(entry) is not null);
        }
    }

    /// <summary>Whether the latest lookup of a host is still running, or has failed.</summary>
    internal bool LacksAnswer(string host)
    {
        lock (sync)
        {
            return entries.GetValueOrDefault(host)?.Lookup is { IsCompletedSuccessfully: false };
        }
    }

    /// <summary>Returns a host's addresses. Cancellation ends the wait, but not the lookup.</summary>
    /// <exception cref="SocketException">The name does not exist, or the name servers have failed.</exception>
    public async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(host, out _))
        {
            return await lookUp(host).ConfigureAwait(false);
        }

        var (entry, lookup, timeUntilSlow) = JoinOrStartLookup(host);
        await ((Task)lookup.WaitAsync(timeUntilSlow, time, cancellationToken))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();

        // A lookup that has ended has already replaced or kept the last known addresses.
        var addresses = GetLastKnown(entry) ?? await lookup.WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (sync)
        {
            entry.HasServed = true;
        }

        return addresses;
    }

    private (Entry Entry, Task<IPAddress[]> Lookup, TimeSpan TimeUntilSlow) JoinOrStartLookup(string host)
    {
        lock (sync)
        {
            if (!entries.TryGetValue(host, out var entry))
            {
                entries[host] = entry = new Entry();
            }

            var isLateAnswer = entry is { Lookup.IsCompletedSuccessfully: true, HasServed: false };
            var life = isLateAnswer ? LateAnswerLife : MinInterval;
            var isOutdated = entry.Lookup is { IsCompleted: true } && time.GetElapsedTime(entry.EndedAt) >= life;
            if (entry.Lookup is null || isOutdated)
            {
                entry.HasServed = false;
                entry.StartedAt = time.GetTimestamp();
                entry.Lookup = LookUpAndRecordAsync(host, entry);
            }

            var timeUntilSlow = SlowLookup - time.GetElapsedTime(entry.StartedAt);
            return (entry, entry.Lookup, timeUntilSlow > TimeSpan.Zero ? timeUntilSlow : TimeSpan.Zero);
        }
    }

    // No failure erases the addresses. With some nsswitch.conf files, a dead name server reads as "no such name".
    private async Task<IPAddress[]> LookUpAndRecordAsync(string host, Entry entry)
    {
        try
        {
            var addresses = await lookUp(host).ConfigureAwait(false);
            RecordAnswer(entry, addresses);
            return addresses;
        }
        finally
        {
            lock (sync)
            {
                entry.EndedAt = time.GetTimestamp();
            }
        }
    }

    private void RecordAnswer(Entry entry, IPAddress[] addresses)
    {
        lock (sync)
        {
            entry.Addresses = addresses;
            entry.AnsweredAt = time.GetTimestamp();
        }
    }

    private IPAddress[]? GetLastKnown(Entry entry)
    {
        lock (sync)
        {
            return time.GetElapsedTime(entry.AnsweredAt) < maxAge ? entry.Addresses : null;
        }
    }

    // The latest lookup of one name, and the latest answer. All times are timestamps of the clock.
    private sealed class Entry
    {
        public Task<IPAddress[]>? Lookup { get; set; }

        // Whether a caller has got addresses since the latest lookup began.
        public bool HasServed { get; set; }

        public long StartedAt { get; set; }

        public long EndedAt { get; set; }

        public IPAddress[]? Addresses { get; set; }

        public long AnsweredAt { get; set; }
    }
}
