using Serilog.Core;
using Serilog.Events;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Escapes the string values in a log line. Names, paths and reasons come from callers, and must not be able to inject line
/// breaks or terminal control codes. Passwords in URLs are hidden, and so is a request's query.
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

            // Both methods return the same string instance if they change nothing.
            var escaped = name == QueryProperty ? "" : VisibleText.Of(SecretText.HidePasswords(text));
            if (!ReferenceEquals(escaped, text))
            {
                escapedProperties ??= [];
                escapedProperties.Add(new LogEventProperty(name, new ScalarValue(escaped)));
            }
        }

        escapedProperties?.ForEach(logEvent.AddOrUpdateProperty);
    }
}
