using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

/// <summary>A logger that records its messages.</summary>
internal sealed class RecordingLogger<T> : ILogger<T>
{
    public List<(LogLevel Level, string Message)> Lines { get; } = [];

    public Exception? LastException { get; private set; }

    /// <summary>A factory that returns this logger for every category.</summary>
    public ILoggerFactory Factory => new SingleLoggerFactory(this);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        LastException = exception ?? LastException;
        Lines.Add((logLevel, formatter(state, exception)));
    }

    private sealed class SingleLoggerFactory(ILogger logger) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName) => logger;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
