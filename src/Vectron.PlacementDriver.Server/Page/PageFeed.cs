using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Sends the state to a browser as server-sent events (HTML Living Standard, section 9.2): first the whole state, then
/// the changes. The feed shows this node's own state, without asking the leader. A slow browser gets fewer events, each
/// with everything that changed since its last event, so nothing has to be buffered.
/// </summary>
internal sealed class PageFeed(
    IReplicationHost replication,
    ChartHistory charts,
    MemberMonitor members,
    HealthReportCache healthReports,
    LargeReadMiddleware largeReads,
    PlacementDriverOptions options,
    TimeProvider time,
    IHostApplicationLifetime lifetime)
{
    /// <summary>Maximum number of browsers served at a time.</summary>
    public const int MaxBrowsers = 64;

    private static readonly TimeSpan MinEventInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxEventInterval = TimeSpan.FromSeconds(5);

    // Finding the changes in a large state takes time. So the feed pauses after each event, for the time spent building
    // and sending that event multiplied by this factor.
    private const int PauseFactor = 20;

    private readonly Lock sync = new();

    // Browsers share the state of each health report. The table is weak, so that it keeps nothing once they have left.
    private readonly ConditionalWeakTable<EvaluatedState, PageState> sharedStates = [];
    private int browserCount;

    /// <summary>Serves one browser until it disconnects or the node stops.</summary>
    public async Task ServeAsync(HttpContext context)
    {
        var countWithThisBrowser = Interlocked.Increment(ref browserCount);
        if (countWithThisBrowser > MaxBrowsers)
        {
            Interlocked.Decrement(ref browserCount);
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync($"{MaxBrowsers} browsers are already connected to this node: use another node\n");
            return;
        }

        try
        {
            using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
            await StreamAsync(context, linkedSource.Token);
        }
        catch (OperationCanceledException)
        {
            // The browser disconnected, or the node is stopping.
        }
        finally
        {
            Interlocked.Decrement(ref browserCount);
        }
    }

    private async Task StreamAsync(HttpContext context, CancellationToken cancellationToken)
    {
        context.Response.ContentType = "text/event-stream";

        // Keep proxies from holding events back: nginx buffers responses by default, and others buffer them to compress them.
        context.Response.Headers["X-Accel-Buffering"] = "no";
        context.Response.Headers.CacheControl = "no-store, no-transform";
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        var read = largeReads.Begin(context)!;
        await using var output = CreateOutputStream(context, new TurnTakingStream(context.Response.Body, read));
        var position = new FeedPosition();
        await members.FirstSurvey.WaitAsync(cancellationToken);
        while (true)
        {
            await read.TakeTurnAsync(cancellationToken);
            var startTimestamp = time.GetTimestamp();
            var state = GetCurrentState();
            var change = DescribeChangesSince(position, state);
            await WriteEventAsync(output, change, cancellationToken);
            position.Advance(state, change);
            await Task.Delay(GetPauseAfter(change, startTimestamp), time, cancellationToken);
        }
    }

    private PageState GetCurrentState()
    {
        lock (sync)
        {
            var stateWithHealth = healthReports.GetRecent(PresentState.Of(replication));
            return sharedStates.GetValue(stateWithHealth, static source => new PageState(source));
        }
    }

    private PageChange DescribeChangesSince(FeedPosition position, PageState state)
    {
        var newSamples = charts.GetSamplesAfter(position.ChartSequence);
        var localNode = replication.Status;
        var status = ClusterDescription.Of(state.Source, localNode, members.Reports);
        var change = PageChange.Between(position.State, state, DescribeNode(localNode), status);
        return change with { Samples = newSamples, Clock = replication.NowUnixMs };
    }

    private TimeSpan GetPauseAfter(PageChange change, long startTimestamp)
    {
        // Only the first event holds the whole state. Later events cost far less, so its cost is ignored.
        if (change.Whole)
        {
            return MinEventInterval;
        }

        var pause = time.GetElapsedTime(startTimestamp) * PauseFactor;
        return TimeSpan.FromTicks(Math.Clamp(pause.Ticks, MinEventInterval.Ticks, MaxEventInterval.Ticks));
    }

    private static Stream CreateOutputStream(HttpContext context, Stream body)
    {
        var acceptedEncodings = context.Request.Headers.AcceptEncoding.ToString();
        if (!acceptedEncodings.Contains("gzip", StringComparison.OrdinalIgnoreCase))
        {
            return body;
        }

        context.Response.Headers.ContentEncoding = "gzip";
        return new GZipStream(body, CompressionLevel.Fastest, leaveOpen: true);
    }

    private static async Task WriteEventAsync(Stream output, PageChange change, CancellationToken cancellationToken)
    {
        await output.WriteAsync("data: "u8.ToArray(), cancellationToken);
        await JsonSerializer.SerializeAsync(output, change, PageJson.Default.PageChange, cancellationToken);
        await output.WriteAsync("\n\n"u8.ToArray(), cancellationToken);
        await output.FlushAsync(cancellationToken);
    }

    private PageNode DescribeNode(RaftNodeStatus status) => new(
        status.NodeId, RoleName.Of(status.Role), status.Term, status.LeaderNodeId, status.LastIndex, status.CommitIndex,
        status.AppliedIndex, status.WaitingFor, ProgramVersion.Text)
    {
        StaleRoutesMs = (long)options.StaleRoutes.TotalMilliseconds,
    };

    // What one browser has been sent so far.
    private sealed class FeedPosition
    {
        public PageState? State { get; private set; }

        public long ChartSequence { get; private set; }

        public void Advance(PageState sentState, PageChange sentChange)
        {
            State = sentState;
            if (sentChange.Samples.Count > 0)
            {
                ChartSequence = sentChange.Samples[^1].Sequence;
            }
        }
    }
}
