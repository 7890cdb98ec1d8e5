using System.Net;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Logs refused connections and calls, at most once a minute for each address and reason. Refused clients keep
/// retrying, so the number of lines per address is limited and further refusals are only counted. As a result, one
/// client cannot flood the log or hide the refusals of other clients.
/// </summary>
internal sealed partial class RefusalLog(TimeProvider time, ILogger<RefusalLog> logger) : IDisposable
{
    private const int MaxLinesPerSource = 20;
    private const int MaxSources = 200;
    private const int MaxMethodLength = 256;
    private const string OtherAddresses = "other addresses";

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock sync = new();
    private readonly Dictionary<string, Source> sources = new(StringComparer.Ordinal);
    private ITimer? windowEnd;

    /// <summary>A connection to the raft address was refused.</summary>
    public void Peer(EndPoint? from, string reason)
    {
        var address = Address(from);
        if (ShouldLog(address, reason))
        {
            Log.PeerRefused(logger, address, reason);
        }
    }

    /// <summary>This node rejected the certificate of the server at another node's address.</summary>
    public void Node(ulong nodeId, string reason)
    {
        if (ShouldLog($"node {nodeId}", reason, countsAsSource: false))
        {
            Log.NodeRefused(logger, nodeId, reason);
        }
    }

    /// <summary>A call was refused.</summary>
    public void Call(EndPoint? from, string method, string reason)
    {
        var address = Address(from);
        var name = method.Length <= MaxMethodLength ? method : method[..MaxMethodLength] + "…";
        if (ShouldLog(address, $"{name} {reason}"))
        {
            Log.CallRefused(logger, name, address, reason);
        }
    }

    /// <summary>A connection sent far more frames than allowed, and was closed.</summary>
    public void Flood(EndPoint? from)
    {
        var address = Address(from);
        if (ShouldLog($"{address} floods", ""))
        {
            Log.Flood(logger, address);
        }
    }

    /// <summary>
    /// A connection is delayed, because earlier connections from the same address ended without completing a call.
    /// </summary>
    public void Tarpit(EndPoint? from)
    {
        var address = Address(from);
        if (ShouldLog($"{address} waits", ""))
        {
            Log.Tarpit(logger, address);
        }
    }

    /// <summary>A client used TLS on a plain-text listener.</summary>
    public void Handshake(EndPoint? from, ListenerKind kind)
    {
        var address = Address(from);
        if (ShouldLog($"{address} {kind} handshake", ""))
        {
            Log.Handshake(logger, address, FlagOf(kind));
        }
    }

    /// <summary>A client used plain text on a TLS listener.</summary>
    public void PlainText(EndPoint? from, ListenerKind kind)
    {
        var address = Address(from);
        if (ShouldLog($"{address} {kind} plain text", ""))
        {
            Log.PlainText(logger, address, FlagOf(kind));
        }
    }

    /// <summary>A connection was closed because the connection limit is reached.</summary>
    public void TooMany(int limit)
    {
        if (ShouldLog("too many connections", "", countsAsSource: false))
        {
            Log.TooMany(logger, limit);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => windowEnd?.Dispose();

    private static string FlagOf(ListenerKind kind) =>
        kind switch { ListenerKind.Clients => "grpc-addr", ListenerKind.Peers => "raft-addr", _ => "http-addr" };

    // Without the port, which changes with every attempt.
    private static string Address(EndPoint? from) => (from as IPEndPoint)?.Address.ToString() ?? "an unknown address";

    private bool ShouldLog(string from, string what, bool countsAsSource = true)
    {
        lock (sync)
        {
            windowEnd ??= time.CreateTimer(_ => EndWindow(), state: null, Window, Timeout.InfiniteTimeSpan);
            var key = sources.ContainsKey(from) || !countsAsSource || sources.Count < MaxSources ? from : OtherAddresses;
            if (!sources.TryGetValue(key, out var source))
            {
                sources[key] = source = new Source();
            }

            return source.ShouldLog(key == OtherAddresses ? $"{from} {what}" : what);
        }
    }

    private void EndWindow()
    {
        KeyValuePair<string, Source>[] ended;
        lock (sync)
        {
            ended = [.. sources];
            sources.Clear();
            windowEnd?.Dispose();
            windowEnd = null;
        }

        foreach (var (from, source) in ended.Where(entry => entry.Value.LeftOut > 0))
        {
            Log.LeftOut(logger, source.LeftOut, from);
        }
    }

    private sealed class Source
    {
        private readonly HashSet<string> logged = new(StringComparer.Ordinal);

        public long LeftOut { get; private set; }

        public bool ShouldLog(string what)
        {
            if (logged.Contains(what))
            {
                return false;
            }

            if (logged.Count < MaxLinesPerSource)
            {
                return logged.Add(what);
            }

            LeftOut++;
            return false;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3415, LogLevel.Warning, "{Address} uses TLS on -{Flag}, where this node serves plain text: start this node with -tls-cert, -tls-key and -tls-ca, or connect in plain text")]
        public static partial void Handshake(ILogger logger, string address, string flag);

        [LoggerMessage(3418, LogLevel.Warning, "{Address} uses plain text on -{Flag}, where this node speaks TLS: turn TLS on in the client, or off on every node")]
        public static partial void PlainText(ILogger logger, string address, string flag);

        [LoggerMessage(3416, LogLevel.Warning, "{Limit} connections are open, the maximum, so new ones are closed at once: look for clients that do not reuse connections, or raise -max-connections and the limit of open files")]
        public static partial void TooMany(ILogger logger, int limit);

        [LoggerMessage(3410, LogLevel.Warning, "A connection to -raft-addr from {Address} was refused: {Reason}")]
        public static partial void PeerRefused(ILogger logger, string address, string reason);

        [LoggerMessage(3411, LogLevel.Error, "The server at the address of node {NodeId} was refused: {Reason}")]
        public static partial void NodeRefused(ILogger logger, ulong nodeId, string reason);

        [LoggerMessage(3412, LogLevel.Warning, "{Method} from {Address} was refused: {Reason}")]
        public static partial void CallRefused(ILogger logger, string method, string address, string reason);

        [LoggerMessage(3413, LogLevel.Warning, "A connection from {Address} was closed, because it sent a flood of HTTP/2 frames that belong to no call")]
        public static partial void Flood(ILogger logger, string address);

        [LoggerMessage(3414, LogLevel.Warning, "Connections from {Address} keep ending early without an answered call, so new ones are delayed")]
        public static partial void Tarpit(ILogger logger, string address);

        [LoggerMessage(3417, LogLevel.Warning, "{Count} more refusals of {Source} within a minute were left out of this log")]
        public static partial void LeftOut(ILogger logger, long count, string source);
    }
}
