using System.Net;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Logs refused connections and calls. Refused clients keep retrying, so each combination of address and reason is
/// logged at most once a minute. The total number of lines per minute is also limited for each address. Refusals beyond
/// that limit are only counted. As a result, one client cannot flood the log or hide the refusals of other clients.
/// </summary>
internal sealed partial class RefusalLog(TimeProvider time, ILogger<RefusalLog> logger) : IDisposable
{
    private const int MaxLinesPerQuota = 20;
    private const int MaxQuotas = 200;
    private const int MaxMethodLength = 256;
    private const string OtherAddresses = "other addresses";

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // Guards quotas and windowTimer.
    private readonly Lock sync = new();

    // The quotas of the current window, by name. Each allows MaxLinesPerQuota different lines. There is a quota for
    // each client ("10.0.0.7"), each node ("node 2") and each event, which is a refusal with a fixed text
    // ("10.0.0.7 floods"). Only quotas that are named after a client's address are subject to MaxQuotas.
    private readonly Dictionary<string, Quota> quotas = new(StringComparer.Ordinal);

    // Ends the current window. It is null until a refusal starts a window.
    private ITimer? windowTimer;

    /// <summary>Logs that a connection to the Raft listener was refused.</summary>
    public void PeerRefused(EndPoint? from, string reason)
    {
        var address = FormatAddress(from);
        if (TryReserveLine(address, reason))
        {
            Log.PeerRefused(logger, address, reason);
        }
    }

    /// <summary>Logs that this node connected to another node, but rejected the certificate it received.</summary>
    public void NodeRefused(ulong nodeId, string reason)
    {
        if (TryReserveLine($"node {nodeId}", reason, isSubjectToMaxQuotas: false))
        {
            Log.NodeRefused(logger, nodeId, reason);
        }
    }

    /// <summary>Logs that a call was refused.</summary>
    public void CallRefused(EndPoint? from, string method, string reason)
    {
        var address = FormatAddress(from);
        var name = method.Length <= MaxMethodLength ? method : method[..MaxMethodLength] + "…";
        if (TryReserveLine(address, $"{name} {reason}"))
        {
            Log.CallRefused(logger, name, address, reason);
        }
    }

    /// <summary>Logs that a connection was closed because it sent far more HTTP/2 frames than allowed.</summary>
    public void Flood(EndPoint? from)
    {
        var address = FormatAddress(from);
        if (TryReserveEventLine($"{address} floods"))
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
        if (TryReserveEventLine($"{address} waits"))
        {
            Log.Tarpit(logger, address);
        }
    }

    /// <summary>Logs that a client attempted a TLS handshake on a plain-text listener.</summary>
    public void Handshake(EndPoint? from, ListenerKind kind)
    {
        var address = FormatAddress(from);
        if (TryReserveEventLine($"{address} {kind} handshake"))
        {
            Log.Handshake(logger, address, GetFlagName(kind));
        }
    }

    /// <summary>Logs that a client used plain text on a TLS listener.</summary>
    public void PlainText(EndPoint? from, ListenerKind kind)
    {
        var address = FormatAddress(from);
        if (TryReserveEventLine($"{address} {kind} plain text"))
        {
            Log.PlainText(logger, address, GetFlagName(kind));
        }
    }

    /// <summary>Logs that a connection was closed because too many connections are open.</summary>
    public void TooMany(int limit)
    {
        if (TryReserveEventLine("too many connections", isSubjectToMaxQuotas: false))
        {
            Log.TooMany(logger, limit);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => windowTimer?.Dispose();

    private static string GetFlagName(ListenerKind kind) => kind switch
    {
        ListenerKind.Clients => "grpc-addr",
        ListenerKind.Peers => "raft-addr",
        _ => "http-addr",
    };

    // Omits the port, which changes with every attempt.
    private static string FormatAddress(EndPoint? from) =>
        from is IPEndPoint endPoint ? endPoint.Address.ToString() : "an unknown address";

    // Returns false if the event was already logged in this window. The event gets its own quota, with a single line,
    // so it does not use up the client's quota.
    private bool TryReserveEventLine(string eventName, bool isSubjectToMaxQuotas = true) =>
        TryReserveLine(quotaName: eventName, lineKey: "", isSubjectToMaxQuotas);

    // Returns false if the same line was already logged in this window, or if the quota is used up.
    private bool TryReserveLine(string quotaName, string lineKey, bool isSubjectToMaxQuotas = true)
    {
        lock (sync)
        {
            windowTimer ??= time.CreateTimer(_ => EndWindow(), state: null, Window, Timeout.InfiniteTimeSpan);
            var hasRoomForQuota = quotas.ContainsKey(quotaName) || quotas.Count < MaxQuotas;
            if (isSubjectToMaxQuotas && !hasRoomForQuota)
            {
                // Once MaxQuotas is reached, all further clients and events share one quota.
                return GetOrAddQuota(OtherAddresses).TryReserveLine($"{quotaName} {lineKey}");
            }

            return GetOrAddQuota(quotaName).TryReserveLine(lineKey);
        }
    }

    private Quota GetOrAddQuota(string name)
    {
        if (!quotas.TryGetValue(name, out var quota))
        {
            quota = new Quota();
            quotas[name] = quota;
        }

        return quota;
    }

    private void EndWindow()
    {
        KeyValuePair<string, Quota>[] endedQuotas;
        lock (sync)
        {
            endedQuotas = [.. quotas];
            quotas.Clear();
            windowTimer?.Dispose();
            windowTimer = null;
        }

        foreach (var (name, quota) in endedQuotas.Where(entry => entry.Value.SuppressedCount > 0))
        {
            Log.LeftOut(logger, quota.SuppressedCount, name);
        }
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
