using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>
/// Estimates which callers and methods have caused the most work in the last 10 to 20 s. Most calls cost about the
/// same, so a sample of them is counted. Large reads add what they really cost.
/// </summary>
internal sealed partial class HeavyCallers(TimeProvider time, ILogger<HeavyCallers> logger)
{
    /// <summary>How many pairs of caller and method are kept for each period.</summary>
    public const int MaxEntries = 1_024;

    /// <summary>About what an ordinary call costs.</summary>
    public static readonly TimeSpan CallCost = TimeSpan.FromMicroseconds(100);

    private const int CallsPerSample = 16;
    private const int MaxNamed = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LogCheckInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private readonly LogThrottle throttle = new(RepeatInterval, time);
    private readonly Lock sync = new();
    private Dictionary<Source, Work> current = [];
    private Dictionary<Source, Work> previous = [];
    private long currentSince = time.GetTimestamp();
    private TimeSpan previousLength;
    private long nextCheckTimestamp = long.MinValue;

    /// <summary>Counts a call, whether it was answered or refused.</summary>
    public void Count(HttpContext context)
    {
#pragma warning disable CA5394 // The sample must not follow a pattern in the calls, but may be predictable.
        var isSampled = Random.Shared.Next(CallsPerSample) == 0;
#pragma warning restore CA5394
        if (isSampled)
        {
            Add(context, new Work(CallsPerSample, CallCost * CallsPerSample));
        }
    }

    /// <summary>Adds the processor time of a step of a large read.</summary>
    public void AddCost(HttpContext context, TimeSpan cost) => Add(context, new Work(Calls: 0, cost));

    /// <summary>Describes the heaviest callers for people, heaviest first; empty if nobody has called.</summary>
    public IReadOnlyList<string> Describe()
    {
        lock (sync)
        {
            return [.. FindHeaviest().Select(caller => caller.Description)];
        }
    }

    /// <summary>Logs the heaviest callers once a minute, and sooner if another one has become the heaviest.</summary>
    /// <param name="symptom">What the node does for lack of time, such as "refuses calls".</param>
    public void LogIfDue(string symptom)
    {
        // Every refused call gets here, so most must return without the lock.
        var now = time.GetTimestamp();
        if (now < Volatile.Read(ref nextCheckTimestamp))
        {
            return;
        }

        lock (sync)
        {
            nextCheckTimestamp = now + (long)(LogCheckInterval.TotalSeconds * time.TimestampFrequency);
            if (FindHeaviest() is [var heaviest, ..] callers && throttle.TryReserveLine(subject: heaviest.Source))
            {
                LogHeaviest(logger, symptom, string.Join("; ", callers.Select(caller => caller.Description)));
            }
        }
    }

    /// <summary>Returns a call's method or page. Clients cannot make up names, so there are only a few.</summary>
    public static string GetMethod(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "";
        if (AccessPolicy.FindMethodRule(path) is not null)
        {
            return path[(path.LastIndexOf('/') + 1)..];
        }

        var isPage = context.GetEndpoint() is { } endpoint && AccessPolicy.Of(endpoint) is not null;
        return isPage ? ((RouteEndpoint)context.GetEndpoint()!).RoutePattern.RawText! : "an unknown method";
    }

    /// <summary>Returns the caller. A call that is refused before access control has that of its connection.</summary>
    public static Identity? FindIdentity(HttpContext context) =>
        context.Features.Get<Identity>() ?? context.Features.Get<TlsHandshakeResult>()?.AuthenticationResult.Identity;

    private static string Describe(Source source, Work work, TimeSpan totalCost, double seconds)
    {
        var caller = source.Identity is null ? $"{source.Address}" : $"{source.Identity} at {source.Address}";
        var percent = 100.0 * work.Cost.Ticks / Math.Max(1, totalCost.Ticks);
        var rate = (long)(work.Calls / seconds);

        // The sample says too little about lower rates.
        var frequency = rate >= 10 ? $", {rate} times a second" : "";
        return string.Create(
            CultureInfo.InvariantCulture, $"{caller} calls {source.Method} ({percent:F0} % of the work{frequency})");
    }

    private (Source Source, string Description)[] FindHeaviest()
    {
        StartNewPeriodIfDue();
        var totals = new Dictionary<Source, Work>(previous);
        foreach (var (source, work) in current)
        {
            totals[source] = totals.GetValueOrDefault(source).Plus(work);
        }

        var totalCost = TimeSpan.FromTicks(totals.Values.Sum(work => work.Cost.Ticks));
        var seconds = Math.Max(1, (previousLength + time.GetElapsedTime(currentSince)).TotalSeconds);
        var heaviest = totals.OrderByDescending(entry => entry.Value.Cost).Take(MaxNamed);
        return [.. heaviest.Select(entry => (entry.Key, Describe(entry.Key, entry.Value, totalCost, seconds)))];
    }

    private void Add(HttpContext context, Work work)
    {
        var address = ClientConnection.Of(context)?.Address ?? IPAddress.None;
        var source = new Source(address, FindIdentity(context), GetMethod(context));
        lock (sync)
        {
            StartNewPeriodIfDue();
            if (current.Count >= MaxEntries)
            {
                current = current.OrderByDescending(entry => entry.Value.Cost).Take(MaxEntries / 2).ToDictionary();
            }

            ref var total = ref CollectionsMarshal.GetValueRefOrAddDefault(current, source, out _);
            total = total.Plus(work);
        }
    }

    private void StartNewPeriodIfDue()
    {
        var length = time.GetElapsedTime(currentSince);
        if (length < Period)
        {
            return;
        }

        var isRecent = length < 2 * Period;
        previous = isRecent ? current : [];
        previousLength = isRecent ? length : TimeSpan.Zero;
        current = [];
        currentSince = time.GetTimestamp();
    }

    [LoggerMessage(3130, LogLevel.Warning, "This node {Symptom}. Its heaviest callers: {Callers}")]
    private static partial void LogHeaviest(ILogger logger, string symptom, string callers);

    private readonly record struct Source(IPAddress Address, Identity? Identity, string Method);

    private readonly record struct Work(long Calls, TimeSpan Cost)
    {
        public Work Plus(Work other) => new(Calls + other.Calls, Cost + other.Cost);
    }
}
