using System.Collections.Immutable;
using System.Net;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>
/// Remembers for a minute whom this node's limits have refused, for <c>doctor</c>. It logs each caller and limit once a
/// minute.
/// </summary>
internal sealed partial class LimitRefusalTracker(TimeProvider time, ILogger<LimitRefusalTracker> logger)
{
    /// <summary>The most callers that are kept and logged for one limit, so that a flood hides no other.</summary>
    public const int MaxPerLimit = 20;

    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinLastingSpan = TimeSpan.FromSeconds(10);

    // A longer pause ends a run of refusals. A worker's heartbeats, which come every five seconds, stay in one run.
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(8);

    private readonly Lock sync = new();

    private readonly Dictionary<NodeLimit, Dictionary<Caller, Timestamps>> callersByLimit =
        Enum.GetValues<NodeLimit>().ToDictionary(limit => limit, _ => new Dictionary<Caller, Timestamps>());

    /// <summary>Records a refused call.</summary>
    public void Record(NodeLimit limit, HttpContext context) =>
        Record(limit, HeavyCallers.FindIdentity(context), context.Connection.RemoteIpAddress);

    /// <summary>Records a refused call or connection.</summary>
    public void Record(NodeLimit limit, Identity? caller, IPAddress? from)
    {
        var key = new Caller(caller, from ?? IPAddress.None);
        if (RecordAndReserveLine(callersByLimit[limit], key))
        {
            LogRefused(logger, key.Describe(), NodeLimits.Describe(limit), NodeLimits.Advise(limit));
        }
    }

    /// <summary>Lists the recent refusals, and forgets the others.</summary>
    public ImmutableArray<LimitRefusal> Describe()
    {
        var refusals = ImmutableArray.CreateBuilder<LimitRefusal>();
        lock (sync)
        {
            foreach (var (limit, callers) in callersByLimit)
            {
                foreach (var (caller, timestamps) in callers)
                {
                    if (IsOld(timestamps.Last))
                    {
                        callers.Remove(caller);
                        continue;
                    }

                    refusals.Add(new LimitRefusal
                    {
                        Limit = limit,
                        Client = caller.Describe(),
                        WorkerRaftAddress = caller.Identity is { Role: Role.Worker } worker ? worker.Name : "",
                        IsLasting = timestamps.LastOfLongRun is { } timestamp && !IsOld(timestamp),
                    });
                }
            }
        }

        return refusals.DrainToImmutable();
    }

    private bool RecordAndReserveLine(Dictionary<Caller, Timestamps> callers, Caller caller)
    {
        lock (sync)
        {
            var now = time.GetTimestamp();
            var isKnown = callers.TryGetValue(caller, out var earlier);
            if (!isKnown && callers.Count >= MaxPerLimit)
            {
                return false;
            }

            if (!isKnown || IsOld(earlier.Last))
            {
                callers[caller] = new Timestamps(RunStart: now, Last: now, LastOfLongRun: null, Logged: now);
                return true;
            }

            var runStart = time.GetElapsedTime(earlier.Last, now) > MaxPause ? now : earlier.RunStart;
            var isLongRun = time.GetElapsedTime(runStart, now) >= MinLastingSpan;
            var isLineDue = IsOld(earlier.Logged);
            callers[caller] = new Timestamps(
                runStart,
                Last: now,
                LastOfLongRun: isLongRun ? now : earlier.LastOfLongRun,
                Logged: isLineDue ? now : earlier.Logged);
            return isLineDue;
        }
    }

    private bool IsOld(long timestamp) => time.GetElapsedTime(timestamp) > Retention;

    [LoggerMessage(3135, LogLevel.Warning, "This node refuses {Caller} because of {Limit}: {Advice}")]
    private static partial void LogRefused(ILogger logger, string caller, string limit, string advice);

    private readonly record struct Timestamps(long RunStart, long Last, long? LastOfLongRun, long Logged);

    private readonly record struct Caller(Identity? Identity, IPAddress Address)
    {
        public string Describe()
        {
            var address = Address.IsIPv4MappedToIPv6 ? Address.MapToIPv4() : Address;
            return $"{Identity?.ToString() ?? "a caller"} at {address}";
        }
    }
}
