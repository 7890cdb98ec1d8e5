using System.Globalization;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.TextFormats;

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
        using var logger = CreateLogger(lines);

        logger.Information("collection {Name:l} was created with {Count} shards", name, 3);

        lines.Should().Equal($"collection {escapedName} was created with 3 shards");
    }

    [Theory]
    [InlineData('x', 4_000_000)]
    [InlineData('\n', 1_000)]
    public void Log_LongValue_LosesItsMiddle(char character, int count)
    {
        var lines = new RecordingSink();
        using var logger = CreateLogger(lines);

        logger.Information("{Detail:l}", $"zone '{new string(character, count)}' not found");

        var line = lines.Should().ContainSingle().Which;
        line.Should().Match("zone '* [...] *' not found");
        line.Length.Should().BeLessThanOrEqualTo(ShortText.MaxBytes);
    }

    private static Logger CreateLogger(RecordingSink lines) =>
        new LoggerConfiguration().Enrich.With<LogEscapingEnricher>().WriteTo.Sink(lines).CreateLogger();

    private sealed class RecordingSink : List<string>, ILogEventSink
    {
        public void Emit(LogEvent logEvent) => Add(logEvent.RenderMessage(CultureInfo.InvariantCulture));
    }
}
