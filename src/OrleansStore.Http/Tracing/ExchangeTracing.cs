using Microsoft.AspNetCore.Http;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Http.Tracing;

/// <summary>Decides whether a request of the REST API is traced or explained.</summary>
internal static class ExchangeTracing
{
    /// <summary>Sets <see cref="Exchange.Trace"/>. Health checks, scrapes, pages and unknown routes are never traced.</summary>
    public static void Begin(Exchange exchange)
    {
        var isExplained = exchange.Headers[HeaderNames.Explain] == "1";
        if ((isExplained || StoreActivities.IsOn) && exchange.Operation is not null && exchange.Route.Template.StartsWith("/v1/", StringComparison.Ordinal))
        {
            Start(exchange, isExplained);
        }
    }

    private static void Start(Exchange exchange, bool isExplained)
    {
        var (method, route, store) = (HttpMethods.GetCanonicalizedValue(exchange.Method), exchange.Route.Template, exchange.Facade.Store);
        exchange.Trace = HttpSpans.Start(exchange.Http, $"{method} {route}", store.Datacenter, isExplained, exchange.Facade.Time)
            ?.SetTag("http.request.method", method).SetTag("http.route", route);
        if (exchange.Trace is not { Hop: { } root } span)
        {
            return;
        }

        // The header is added last, so that it survives an error that clears the response. It shows the topology, like the status of the store.
        exchange.Response.OnStarting(() =>
        {
            if (store.MayMonitor(exchange.Principal))
            {
                exchange.Response.Headers[HeaderNames.ServerTiming] = ServerTiming.Format(root, span.Elapsed);
            }

            return Task.CompletedTask;
        });
    }
}
