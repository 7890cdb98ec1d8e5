using System.Globalization;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class LogEscapingEnricherTests
{
    [Theory]
    [InlineData("docs", "docs")]
    [InlineData("two\u2028lines", "two\\u2028lines")]
    [InlineData("a\u202eb", "a\\u202eb")]
    [InlineData("a\nb\u001b[2J", "a\\u000ab\\u001b[2J")]
    public void Log_UntrustedName_IsEscapedIntoOneLine(string name, string escapedName)
    {
        var lines = new RecordingSink();
        using var logger = new LoggerConfiguration().Enrich.With<LogEscapingEnricher>().WriteTo.Sink(lines).CreateLogger();

        logger.Information("collection {Name:l} was created with {Count} shards", name, 3);

        lines.Should().Equal($"collection {escapedName} was created with 3 shards");
    }

    private sealed class RecordingSink : List<string>, ILogEventSink
    {
        public void Emit(LogEvent logEvent) => Add(logEvent.RenderMessage(CultureInfo.InvariantCulture));
    }
}
