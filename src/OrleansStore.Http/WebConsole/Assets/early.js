// Runs before the first paint and before all other scripts.
'use strict';

// The chart library is loaded on demand, and clears its container with innerHTML = ''. The browser refuses all other markup and script addresses.
window.trustedTypes?.createPolicy('default', {
  createHTML: text => (text === '' ? text : null),
  createScriptURL: address => (address === 'vendor/echarts.js' ? address : null),
});

try {
  document.documentElement.dataset.theme = localStorage.getItem('theme') ?? 'system';
} catch {
  // The browser blocks storage for this site.
  document.documentElement.dataset.theme = 'system';
}
