using System.Net;
using Vectron.PlacementDriver.Server.Defences.Shedding;

namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>
/// Bounds the memory of answers that their callers do not read. Beyond the limit, it closes the connection that holds
/// the most. Resetting the calls would not do, because a blocked connection keeps their buffers.
/// </summary>
internal sealed partial class StalledReaders(ILogger<StalledReaders> logger)
{
    /// <summary>The limit for all connections together.</summary>
    public const long MaxBytes = 64 << 20;

    private readonly Lock sync = new();
    private readonly Dictionary<ClientConnection, long> bytesByConnection = [];
    private long totalBytes;

    /// <summary>Counts an answer whose caller has stopped reading.</summary>
    public void Add(ClientConnection connection, long bytes)
    {
        ClientConnection heaviest;
        long heldBytes;
        lock (sync)
        {
            bytesByConnection[connection] = bytesByConnection.GetValueOrDefault(connection) + bytes;
            totalBytes += bytes;
            if (totalBytes <= MaxBytes)
            {
                return;
            }

            (heaviest, heldBytes) = bytesByConnection.MaxBy(entry => entry.Value);
            bytesByConnection.Remove(heaviest);
            totalBytes -= heldBytes;
        }

        LogClosed(logger, heaviest.Address, heldBytes >> 10);
        heaviest.Abort("the client does not read its answers");
    }

    /// <summary>Stops counting an answer, because it was read or its call has ended.</summary>
    public void Remove(ClientConnection connection, long bytes)
    {
        lock (sync)
        {
            // A connection that was closed is no longer counted.
            bytesByConnection.Remove(connection, out var heldBytes);
            var freedBytes = Math.Min(bytes, heldBytes);
            totalBytes -= freedBytes;
            if (heldBytes > freedBytes)
            {
                bytesByConnection[connection] = heldBytes - freedBytes;
            }
        }
    }

    [LoggerMessage(
        3131,
        LogLevel.Warning,
        "Closed a connection of {Address}, which left {Kibibytes} KiB of answers unread while memory for them ran out")]
    private static partial void LogClosed(ILogger logger, IPAddress address, long kibibytes);
}
