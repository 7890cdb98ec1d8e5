using System.Globalization;
using Serilog.Events;
using Serilog.Formatting.Display;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class LogTimeTests
{
    [Theory]
    [InlineData(0, "2026-03-01 12:00:00.000 INF ")]
    [InlineData(330, "2026-03-01 12:00:00.000+05:30 INF ")]
    [InlineData(-480, "2026-03-01 12:00:00.000-08:00 INF ")]
    public void TextLine_OutsideUtc_HasTheOffset(int offsetMinutes, string expected)
    {
        var offset = TimeSpan.FromMinutes(offsetMinutes);
        var zone = TimeZoneInfo.CreateCustomTimeZone("test", offset, "test", "test");
        var time = new DateTimeOffset(2026, 3, 1, 12, 0, 0, offset);
        using var line = new StringWriter();

        new MessageTemplateTextFormatter(LogSetup.GetLinePrefix(zone), CultureInfo.InvariantCulture)
            .Format(new LogEvent(time, LogEventLevel.Information, null, MessageTemplate.Empty, []), line);

        line.ToString().Should().Be(expected);
    }
}
