using System.Net;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Logs refused connections and calls. Refused clients keep retrying, so each line passes only once a minute, and each
/// client has a quota of lines.
/// </summary>
internal sealed partial class RefusalLog : IDisposable
{
    private const int MaxMethodLength = 256;
    private const int MaxLinesPerSource = 20;

    private readonly ILogger<RefusalLog> logger;

    // Each source of lines has its own quota. Most sources are named after a client's address, as in "10.0.0.1". They
    // use TryReserveClientLine, which also limits their number. The few others, such as "node 2", use TryReserveLine.
    private readonly LogQuotas<string, string> quotas;

    public RefusalLog(TimeProvider time, ILogger<RefusalLog> logger)
    {
        this.logger = logger;
        quotas = new(MaxLinesPerSource, time, (source, count, _) => Log.LeftOut(logger, count, source));
    }

    /// <summary>Logs that a connection to the Raft listener was refused.</summary>
    public void IncomingPeerRefused(EndPoint? from, string reason)
    {
        var address = FormatAddress(from);
        if (TryReserveClientLine(address, reason))
        {
            Log.PeerRefused(logger, address, reason);
        }
    }

    /// <summary>Logs that this node connected to another node, but rejected the certificate it received.</summary>
    public void OutgoingPeerRefused(ulong nodeId, string reason)
    {
        if (quotas.TryReserveLine($"node {nodeId}", reason))
        {
            Log.NodeRefused(logger, nodeId, reason);
        }
    }

    /// <summary>Logs that a call was refused.</summary>
    public void CallRefused(EndPoint? from, string method, string reason)
    {
        var address = FormatAddress(from);
        var name = method.Length <= MaxMethodLength ? method : method[..MaxMethodLength] + "…";
        if (TryReserveClientLine(address, $"{name} {reason}"))
        {
            Log.CallRefused(logger, name, address, reason);
        }
    }

    /// <summary>Logs that a connection was closed because it sent far more HTTP/2 frames than allowed.</summary>
    public void Flood(EndPoint? from)
    {
        var address = FormatAddress(from);
        if (TryReserveInOwnQuota(address, topic: "floods"))
        {
            Log.Flood(logger, address);
        }
    }

    /// <summary>
    /// Logs that a connection is being delayed ("tarpitted"), because earlier connections from the same address sent
    /// too many HTTP/2 frames.
    /// </summary>
    public void Tarpit(EndPoint? from)
    {
        var address = FormatAddress(from);
        if (TryReserveInOwnQuota(address, topic: "waits"))
        {
            Log.Tarpit(logger, address);
        }
    }

    /// <summary>Logs that a client attempted a TLS handshake on a plain-text listener.</summary>
    public void Handshake(EndPoint? from, ListenerKind kind)
    {
        var address = FormatAddress(from);
        if (TryReserveInOwnQuota(address, topic: $"{kind} handshake"))
        {
            Log.Handshake(logger, address, GetFlagName(kind));
        }
    }

    /// <summary>Logs that a client used plain text on a TLS listener.</summary>
    public void PlainText(EndPoint? from, ListenerKind kind)
    {
        var address = FormatAddress(from);
        if (TryReserveInOwnQuota(address, topic: $"{kind} plain text"))
        {
            Log.PlainText(logger, address, GetFlagName(kind));
        }
    }

    /// <summary>Logs that a connection was closed because too many connections are open.</summary>
    public void TooMany(int limit)
    {
        if (quotas.TryReserveLine(kind: "too many connections", line: ""))
        {
            Log.TooMany(logger, limit);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => quotas.Dispose();

    private static string GetFlagName(ListenerKind kind) => kind switch
    {
        ListenerKind.Clients => "grpc-addr",
        ListenerKind.Peers => "raft-addr",
        _ => "http-addr",
    };

    // Omits the port, which changes with every attempt.
    private static string FormatAddress(EndPoint? from) =>
        from is IPEndPoint endPoint ? endPoint.Address.ToString() : "an unknown address";

    // The source is "10.0.0.1 floods", for example, so the line does not use up the quota of "10.0.0.1".
    private bool TryReserveInOwnQuota(string address, string topic) =>
        TryReserveClientLine(source: $"{address} {topic}", line: "");

    private bool TryReserveClientLine(string source, string line) =>
        quotas.TryReserveLine(source, $"{source} {line}", sharedKind: "other addresses");

    private static partial class Log
    {
        [LoggerMessage(3415, LogLevel.Warning, "{Address} uses TLS on -{Flag}, where this node serves plain text: start this node with -tls-cert, -tls-key and -tls-ca, or connect in plain text")]
        public static partial void Handshake(ILogger logger, string address, string flag);

        [LoggerMessage(3418, LogLevel.Warning, "{Address} uses plain text on -{Flag}, where this node requires TLS: enable TLS in the client, or disable it on every node")]
        public static partial void PlainText(ILogger logger, string address, string flag);

        [LoggerMessage(3416, LogLevel.Warning, "{Limit} connections are open, which is the limit, so new ones are closed immediately: look for clients that do not reuse connections, or raise -max-connections and the open file limit")]
        public static partial void TooMany(ILogger logger, int limit);

        [LoggerMessage(3410, LogLevel.Warning, "A connection to -raft-addr from {Address} was refused: {Reason}")]
        public static partial void PeerRefused(ILogger logger, string address, string reason);

        [LoggerMessage(3411, LogLevel.Error, "The server at the address of node {NodeId} was refused: {Reason}")]
        public static partial void NodeRefused(ILogger logger, ulong nodeId, string reason);

        [LoggerMessage(3412, LogLevel.Warning, "{Method} from {Address} was refused: {Reason}")]
        public static partial void CallRefused(ILogger logger, string method, string address, string reason);

        [LoggerMessage(3413, LogLevel.Warning, "A connection from {Address} was closed, because it sent a flood of HTTP/2 frames that belong to no call")]
        public static partial void Flood(ILogger logger, string address);

        [LoggerMessage(3414, LogLevel.Warning,
        "Connections from {Address} keep sending HTTP/2 frames that belong to no call, so new ones are delayed")]
        public static partial void Tarpit(ILogger logger, string address);

        [LoggerMessage(3417, LogLevel.Warning, "Suppressed more refusals ({Count}) for {Source} in the last minute")]
        public static partial void LeftOut(ILogger logger, long count, string source);
    }
}
