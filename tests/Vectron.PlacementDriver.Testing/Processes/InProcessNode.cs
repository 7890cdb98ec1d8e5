using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting.Compact;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>Builds a whole node from its command line, with Raft and a data directory, in the test process.</summary>
internal static class InProcessNode
{
    public static WebApplication Build(string[] arguments, Action<string> writeLogLine)
    {
        var commandLine = CommandLine.Parse(arguments);
        commandLine.Error.Should().BeNull();
        var noFile = new ConfigurationBuilder().Build().GetSection(NodeSettings.Section);
        var errors = new SettingErrors();
        var options = OptionsReader.Read(SettingValues.Merge(commandLine.Values, _ => null, noFile), errors);
        errors.HasErrors.Should().BeFalse("{0}", errors);

        return PlacementDriverApp.Build(
            options,
            builder =>
            {
                ReplicationWiring.AddReplicationServices(builder, options);
                builder.Services
                    .AddSingleton<IHostLifetime, NoOpHostLifetime>()
                    .AddSingleton(_ => new LogQueue(output => output.Sink(new JsonLineSink(writeLogLine))));
            },
            ReplicationWiring.MapPeers);
    }

    private sealed class JsonLineSink(Action<string> writeLine) : ILogEventSink
    {
        public void Emit(LogEvent logEvent)
        {
            using var line = new StringWriter(CultureInfo.InvariantCulture);
            new RenderedCompactJsonFormatter().Format(logEvent, line);
            writeLine(line.ToString().TrimEnd());
        }
    }
}
