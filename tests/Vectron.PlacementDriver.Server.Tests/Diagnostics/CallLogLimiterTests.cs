using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Extensions.Logging;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class CallLogLimiterTests : ILogEventSink, IDisposable
{
    private const int SlowCall = 3100;

    private readonly FakeTimeProvider time = new();
    private readonly List<string> lines = [];
    private readonly CallLogLimiter limiter;
    private readonly SerilogLoggerFactory loggers;

    public CallLogLimiterTests()
    {
        limiter = new CallLogLimiter(this, time);
        loggers = new SerilogLoggerFactory(new LoggerConfiguration().WriteTo.Sink(limiter).CreateLogger());
    }

    public void Dispose()
    {
        loggers.Dispose();
        limiter.Dispose();
    }

    [Theory]
    [InlineData("Vectron", SlowCall)]
    [InlineData("Grpc.AspNetCore.Server.ServerCallHandler", 14)]
    public void Flood_GivesFiveLinesAndACountEveryMinute(string category, int eventId)
    {
        for (var minute = 0; minute < 2; minute++)
        {
            lines.Clear();
            Write(1000, eventId, category: category);
            lines.Should().HaveCount(5);

            time.Advance(TimeSpan.FromMinutes(1));

            lines.Skip(5).Should().Equal("Suppressed more lines (995) in the last minute, such as: \"Heartbeat\" 1000");
        }
    }

    [Theory]
    [InlineData(SlowCall, 5)]
    [InlineData(3420, 100)] // An audit line.
    public void FewOrUnlimitedLines_AllPassWithoutACount(int eventId, int count)
    {
        Write(count, eventId);
        time.Advance(TimeSpan.FromMinutes(1));

        lines.Should().HaveCount(count);
    }

    [Fact]
    public void Flood_HidesNeitherAnotherMethodNorAnotherError()
    {
        Write(100, SlowCall, error: new IOException());

        Write(1, SlowCall, method: "GetWorker", error: new IOException());
        Write(1, SlowCall, error: new InvalidOperationException());

        lines.Should().HaveCount(7);
    }

    [Fact]
    public void Flood_OfLinesThatAllDiffer_IsLimitedToo()
    {
        for (var i = 0; i < 1000; i++)
        {
            Write(1, SlowCall, method: $"method {i}");
        }

        lines.Should().HaveCount(205);
    }

    [Fact]
    public void Dispose_ReportsTheUnfinishedMinute()
    {
        Write(7, SlowCall);

        limiter.Dispose();

        lines[^1].Should().StartWith("Suppressed more lines (2)");
    }

    [Fact]
    public void EventIds_AllBelongToMessages() => new[] { typeof(CallLogLimiter), typeof(ReplicationHost) }
        .SelectMany(type => type.Assembly.GetTypes())
        .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
        .SelectMany(method => method.GetCustomAttributes<LoggerMessageAttribute>())
        .Select(message => message.EventId)
        .Should().Contain(CallLogLimiter.EventIds);

    void ILogEventSink.Emit(LogEvent logEvent) => lines.Add(logEvent.RenderMessage(CultureInfo.InvariantCulture));

    private void Write(
        int count, int eventId, string method = "Heartbeat", string category = "Vectron", Exception? error = null)
    {
        var write = LoggerMessage.Define<string, int>(LogLevel.Information, eventId, "{Method} {Number}");
        var logger = loggers.CreateLogger(category);
        for (var number = 1; number <= count; number++)
        {
            write(logger, method, number, error);
        }
    }
}
