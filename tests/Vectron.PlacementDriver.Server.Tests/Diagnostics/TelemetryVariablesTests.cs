using OpenTelemetry.Exporter;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class TelemetryVariablesTests
{
    private const string Headers = "OTEL_EXPORTER_OTLP_HEADERS";
    private const string Key = "c2VjcmV0LWtleS0xMjM0NQ";

    [Theory]
    [InlineData(Headers, $"Authorization: Basic {Key}==")]
    [InlineData(Headers, $"Authorization: Bearer {Key}")]
    [InlineData(Headers, $"Authorization=Bearer {Key}\nx")]
    [InlineData(Headers, $"Authorization=Bearer {Key}é")]
    [InlineData(Headers, $"Authorization=Bearer {Key},Authorization=Bearer {Key}")]
    [InlineData(Headers, $"Content-Type={Key}")]
    [InlineData(Headers, $"={Key}")]
    [InlineData(Headers, $"{Key}==")]
    [InlineData(Headers, Key)]
    [InlineData("OTEL_EXPORTER_OTLP_TRACES_HEADERS", Key)]
    [InlineData("OTEL_EXPORTER_OTLP_CLIENT_KEY", $"-----BEGIN PRIVATE KEY-----\n{Key}")]
    public void MistakenSecret_IsReportedWithoutItsValueAndKeptFromTheExporter(string name, string value)
    {
        var variables = new TelemetryVariables([new(name, value), new("OTEL_SERVICE_NAME", "pd"), new("PATH", "/")]);

        variables.Usable.Select(variable => variable.Key).Should().Equal("OTEL_SERVICE_NAME");
        variables.Mistakes.Should().ContainSingle().Which.ToString()
            .Should().Contain(name).And.NotContainAny(Key, "Authorization");
    }

    [Theory]
    [InlineData("")]
    [InlineData($"Authorization=Basic {Key}==")]
    [InlineData($"Authorization=Bearer%20{Key}\r")]
    [InlineData($"api-key = {Key}, tenant=,")]
    public void HeadersThatTheExporterAccepts_AreUsed(string value)
    {
        using var exporter = new OtlpTraceExporter(new OtlpExporterOptions { Headers = value });
        var variables = new TelemetryVariables([new(Headers, value)]);

        variables.Usable.Should().ContainSingle();
        variables.Mistakes.Should().BeEmpty();
    }

    [Theory]
    [InlineData($"bad X-Api-Key '{Key}'", "bad (hidden) '(hidden)'")]
    [InlineData("key c2VjcmV0... has expired", "key (hidden)... has expired")]
    [InlineData("no tenant a/b", "no (hidden) (hidden)")]
    [InlineData("Connection refused (127.0.0.1:4317)", "Connection refused (127.0.0.1:4317)")]
    public void Cause_ThatQuotesTheHeaders_HasThemHidden(string cause, string expected) =>
        new TelemetryVariables([new(Headers, $"x-api-key={Key},tenant=a%2Fb")]).HideHeaders(cause)
            .Should().Be(expected);
}
