using Serilog.Events;
using Serilog.Formatting.Display;
using Serilog.Parsing;
using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class JournalFormatterTests
{
    [Theory]
    [InlineData(LogEventLevel.Fatal, 2)]
    [InlineData(LogEventLevel.Error, 3)]
    [InlineData(LogEventLevel.Warning, 4)]
    [InlineData(LogEventLevel.Information, 6)]
    [InlineData(LogEventLevel.Debug, 7)]
    public void EachLine_BeginsWithItsPriority(LogEventLevel level, int priority)
    {
        var template = new MessageTemplateParser().Parse("first\nsecond");
        var formatter = new JournalFormatter(new MessageTemplateTextFormatter("{Message}\n", formatProvider: null));
        using var output = new StringWriter();

        formatter.Format(new LogEvent(DateTimeOffset.UnixEpoch, level, exception: null, template, []), output);

        output.ToString().Should().Be($"<{priority}>first\n<{priority}>second\n");
    }

    [Theory]
    [InlineData("9:4711", "socket:[4711]", true)]
    [InlineData("9:4711", "socket:[47110]", false)]
    [InlineData("9:4711", "pipe:[4711]", false)]
    [InlineData("9:4711", null, false)]
    [InlineData("", "socket:[]", false)]
    public void Output_IsTheJournal_OnlyIfItIsTheNamedSocket(string stream, string? target, bool expected) =>
        SystemdJournal.IsStream(stream, target).Should().Be(expected);
}
