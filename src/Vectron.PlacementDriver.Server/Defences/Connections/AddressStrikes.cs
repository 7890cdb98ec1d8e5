using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>
/// Delays new connections from client addresses that have misbehaved. An address collects strikes, which decay over
/// time. Open connections are not delayed, so other clients behind the same address keep working.
/// </summary>
internal sealed class AddressStrikes(RefusalLog refusalLog, TimeProvider time)
{
    // Some strikes are tolerated, because many clients may share the address with one that misbehaves once.
    private const double ToleratedStrikes = 20;
    private const int MaxTrackedAddresses = 10_000;
    private const int IPv6NetworkBytes = 8;

    private static readonly TimeSpan DelayPerStrike = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<IPAddress, AddressRecord> records = new();

    /// <summary>
    /// The address that collects a client's strikes. An IPv6 /64 network counts as one address, because a single client
    /// usually has the whole network.
    /// </summary>
    public static IPAddress GetClientAddress(EndPoint? endpoint)
    {
        if (endpoint is not IPEndPoint { Address: var address })
        {
            return IPAddress.None;
        }

        if (address.IsIPv4MappedToIPv6)
        {
            return address.MapToIPv4();
        }

        var bytes = address.GetAddressBytes();
        var isIPv6 = bytes.Length > IPv6NetworkBytes;
        if (isIPv6)
        {
            var hostPart = bytes.AsSpan(start: IPv6NetworkBytes);
            hostPart.Clear();
        }

        return new IPAddress(bytes);
    }

    /// <summary>Delays a new connection if its address has too many strikes. Returns whether to serve it.</summary>
    public async ValueTask<bool> AdmitAfterDelayAsync(ConnectionContext connection, IPAddress clientAddress)
    {
        if (!records.TryGetValue(clientAddress, out var record))
        {
            return true;
        }

        var excessStrikes = record.GetCurrentStrikes(time) - ToleratedStrikes;
        var delay = excessStrikes * DelayPerStrike;
        if (delay <= TimeSpan.Zero)
        {
            return true;
        }

        // Log that this connection is being delayed.
        refusalLog.Tarpit(connection.RemoteEndPoint);
        if (!record.TryStartWaiting())
        {
            // Too many connections from this address are already waiting.
            connection.Abort();
            return false;
        }

        await Task.Delay(delay, time, connection.ConnectionClosed)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        record.StopWaiting();
        return !connection.ConnectionClosed.IsCancellationRequested;
    }

    public void Add(IPAddress clientAddress, double strikeCount)
    {
        if (records.Count >= MaxTrackedAddresses)
        {
            MakeRoomForRecord();
        }

        records.GetOrAdd(clientAddress, static _ => new AddressRecord()).AddStrikes(strikeCount, time);
    }

    private void MakeRoomForRecord()
    {
        foreach (var (address, record) in records)
        {
            if (record.GetCurrentStrikes(time) <= 0)
            {
                records.TryRemove(address, out _);
            }
        }

        if (records.Count >= MaxTrackedAddresses)
        {
            // All tracked addresses still have strikes. Forget them anyway, to limit memory use.
            records.Clear();
        }
    }

    private sealed class AddressRecord
    {
        private const double MaxStrikes = 120;
        private const double StrikeDecayPerSecond = 1;

        // Limits memory use: while a connection waits, everything that its client sends stays in a buffer.
        private const int MaxWaitingConnections = 16;

        private readonly Lock sync = new();
        private double strikes;
        private long lastStrikeTimestamp;
        private int waitingCount;

        public double GetCurrentStrikes(TimeProvider time)
        {
            lock (sync)
            {
                var decayedStrikes = time.GetElapsedTime(lastStrikeTimestamp).TotalSeconds * StrikeDecayPerSecond;
                return Math.Max(0, strikes - decayedStrikes);
            }
        }

        public void AddStrikes(double count, TimeProvider time)
        {
            lock (sync)
            {
                strikes = Math.Min(MaxStrikes, GetCurrentStrikes(time) + count);
                lastStrikeTimestamp = time.GetTimestamp();
            }
        }

        public bool TryStartWaiting()
        {
            lock (sync)
            {
                if (waitingCount >= MaxWaitingConnections)
                {
                    return false;
                }

                waitingCount++;
                return true;
            }
        }

        public void StopWaiting()
        {
            lock (sync)
            {
                waitingCount--;
            }
        }
    }
}
