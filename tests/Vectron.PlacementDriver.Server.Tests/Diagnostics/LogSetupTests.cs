using Serilog;
using Serilog.Core;
using Serilog.Events;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class LogSetupTests : ILogEventSink
{
    private readonly List<string> messages = [];

    [Fact]
    public void Configure_DropsErrorsOfCallsThatTheClientAbandoned()
    {
        var setup = new LoggerConfiguration();
        LogSetup.Configure(setup, SettingsReading.Read().Options);
        using var logger = setup.WriteTo.Sink(this).CreateLogger();
        var calls = logger.ForContext("SourceContext", "Grpc.AspNetCore.Server.ServerCallHandler");

        calls.Error(new IOException("The client reset the request stream."), "given up");
        calls.Error(
            new InvalidOperationException("Invalid ordering of calling StartAsync or CompleteAsync and Advance.")
            {
                Source = typeof(Microsoft.AspNetCore.Server.Kestrel.Core.KestrelServerOptions).Assembly.GetName().Name,
            },
            "expired");
        calls.Error(new InvalidOperationException("a bug"), "failed");
        logger.Error(new IOException("No space left on device"), "full");

        messages.Should().Equal("failed", "full");
    }

    void ILogEventSink.Emit(LogEvent logEvent) => messages.Add(logEvent.RenderMessage(System.Globalization.CultureInfo.InvariantCulture));
}
