using System.Collections.Concurrent;
using System.Globalization;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class LogQueueTests : ILogEventSink
{
    private const int Capacity = 4;

    private readonly ConcurrentQueue<string> written = [];
    private Action afterWrite = () => { };

    [Fact]
    public async Task Emit_WhileTheOutputIsStuck_DropsAndCountsByKindAndReportsTheRecovery()
    {
        using var unstuck = new ManualResetEventSlim();
        afterWrite = () => unstuck.Wait(TimeSpan.FromMinutes(1));
        using var queue = new LogQueue(sink => sink.Sink(this), Capacity);
        using var logger = new LoggerConfiguration().WriteTo.Sink(queue).CreateLogger();
        queue.Recovered += () => logger.Error("gap");
        logger.Information("stuck");
        await Eventually.TrueAsync(() => written.Count == 1);

        for (var i = 0; i < Capacity + 3; i++)
        {
            logger.Information("{Number}", i);
        }

        logger.ForContext(Constants.SourceContextPropertyName, AuditLog.Category).Information("audited");
        unstuck.Set();
        await Eventually.TrueAsync(() => written.Count == 1 + Capacity);
        logger.Information("later");
        logger.Information("last");
        await Eventually.TrueAsync(() => written.Contains("last"));

        written.Should().Equal("stuck", "0", "1", "2", "3", "gap", "later", "last");
        (queue.DroppedAuditLines, queue.DroppedOtherLines).Should().Be((1, 3));
    }

    [Fact]
    public async Task Emit_WhenTheOutputFails_CountsTheLine()
    {
        afterWrite = () => throw new IOException("No space left on device");
        using var queue = new LogQueue(sink => sink.Sink(this), Capacity);
        using var logger = new LoggerConfiguration().WriteTo.Sink(queue).CreateLogger();

        logger.ForContext(Constants.SourceContextPropertyName, AuditLog.Category).Information("audited");

        await Eventually.TrueAsync(() => queue.DroppedAuditLines == 1);
    }

    void ILogEventSink.Emit(LogEvent logEvent)
    {
        written.Enqueue(logEvent.RenderMessage(CultureInfo.InvariantCulture));
        afterWrite();
    }
}
