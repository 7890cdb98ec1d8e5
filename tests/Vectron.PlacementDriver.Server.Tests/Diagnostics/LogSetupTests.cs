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
    public void Configure_FiltersOutErrorsFromCallsThatTheClientAbandoned()
    {
        var configuration = new LoggerConfiguration();
        LogSetup.Configure(configuration, TestSettingsReader.Read().Options);
        using var logger = configuration.WriteTo.Sink(this).CreateLogger();
        var grpcLogger = logger.ForContext("SourceContext", "Grpc.AspNetCore.Server.ServerCallHandler");

        grpcLogger.Error(new IOException("The client reset the request stream."), "client reset");
        grpcLogger.Error(
            new InvalidOperationException("Invalid ordering of calling StartAsync or CompleteAsync and Advance.")
            {
                Source = typeof(Microsoft.AspNetCore.Server.Kestrel.Core.KestrelServerOptions).Assembly.GetName().Name,
            },
            "deadline expired");
        grpcLogger.Error(new InvalidOperationException("a bug"), "call failed");
        logger.Error(new IOException("No space left on device"), "disk full");

        messages.Should().Equal("call failed", "disk full");
    }

    void ILogEventSink.Emit(LogEvent logEvent) => messages.Add(logEvent.RenderMessage(System.Globalization.CultureInfo.InvariantCulture));
}
