using Serilog.Core;
using Serilog.Events;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Escapes and shortens the string values in a log line. Names, paths and reasons come from callers, and must not be
/// able to fill the log, or to inject line breaks or terminal control codes. Passwords in URLs are hidden, and so is a
/// request's query.
/// </summary>
internal sealed class LogEscapingEnricher : ILogEventEnricher
{
    // At the debug level, ASP.NET logs each request with its query, which may hold a token.
    private const string QueryProperty = "QueryString";

    /// <inheritdoc/>
    public void Enrich(LogEvent logEvent, ILogEventPropertyFactory propertyFactory)
    {
        List<LogEventProperty>? escapedProperties = null;
        foreach (var (name, value) in logEvent.Properties)
        {
            if (value is not ScalarValue { Value: string text })
            {
                continue;
            }

            var escaped = name == QueryProperty ? "" : MakeSafe(text);
            if (!ReferenceEquals(escaped, text))
            {
                escapedProperties ??= [];
                escapedProperties.Add(new LogEventProperty(name, new ScalarValue(escaped)));
            }
        }

        escapedProperties?.ForEach(logEvent.AddOrUpdateProperty);
    }

    // Each step returns the same instance if it changes nothing. The text is shortened first, so that the other steps
    // take little time, and again after the escapes have lengthened it.
    private static string MakeSafe(string text) =>
        ShortText.Of(VisibleText.Of(SecretText.HidePasswords(ShortText.Of(text))));
}
